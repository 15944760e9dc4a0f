// The boxes of the ISO base media file format (ISO/IEC 14496-12, section 4.2): a length, a type, and content.

import type { Region } from '../region.ts';

export interface Box {
  readonly type: string;
  readonly whole: Region;
  readonly content: Region;
}

/** The version and flags with which the content of many boxes begins. */
export const VERSION_BYTES = 4;

/** Returns the boxes at the start of a region, and the offset of the first data that is not a box. */
export async function leadingBoxes(region: Region): Promise<{ boxes: Box[]; end: number }> {
  const boxes: Box[] = [];
  let end = 0;
  while (end + 8 <= region.size) {
    const [short, type] = [await region.number(end, 4), await region.text(end + 4, 4)];
    // The length 1 says that a longer number follows, and 0 that the box is the last one.
    const header = short === 1 ? 16 : 8;
    if (end + header > region.size || (short === 0 && type === '\0\0\0\0')) break;
    const length = short === 1 ? await region.number(end + 8, 8) : short || region.size - end;
    if (length < header || end + length > region.size) break;
    region.check.list();
    const whole = region.part(end, length);
    boxes.push({ type, whole, content: whole.part(header) });
    end += length;
  }
  return { boxes, end };
}

/** QuickTime may end a list with zeros. */
export async function boxesIn(region: Region): Promise<Box[]> {
  const { boxes, end } = await leadingBoxes(region);
  const other = await region.search(end, (bytes, at) => bytes[at] !== 0);
  if (other + 8 <= region.size) region.check.doubt ??= 'a box is cut off';
  return boxes;
}
