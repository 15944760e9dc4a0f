// Parses the boxes of the ISO base media file format (ISO/IEC 14496-12, section 4.2). Each box has a length, a type and
// content.

import type { Region } from '../region.ts';

export interface Box {
  readonly type: string;
  readonly whole: Region;
  readonly content: Region;
}

/** The content of many boxes begins with this many bytes of version and flags. */
export const VERSION_BYTES = 4;

/** Returns the boxes at the start of a region, and the offset of the first data that is not a box. */
export async function leadingBoxes(region: Region): Promise<{ boxes: Box[]; end: number }> {
  const boxes: Box[] = [];
  let end = 0;
  while (end + 8 <= region.size) {
    const [short, type] = [await region.number(end, 4), await region.text(end + 4, 4)];
    // A length of 1 means that a 64-bit length follows, and 0 that the box extends to the end.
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

/** Trailing zeros do not count as a truncated box, because QuickTime may end a list of boxes with zeros. */
export async function boxesIn(region: Region): Promise<Box[]> {
  const { boxes, end } = await leadingBoxes(region);
  const other = await region.search(end, (bytes, at) => bytes[at] !== 0);
  if (other + 8 <= region.size) region.check.doubt ??= 'a box is cut off';
  return boxes;
}
