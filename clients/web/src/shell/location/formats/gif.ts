// Erases the location from GIF89a files, which store XMP in an extension (XMP specification, part 3, section 1.1.2).

import { Doubt, type Region } from '../region.ts';
import { eraseInXmp } from './xmp.ts';

const SCREEN_FLAGS = 10;
const SCREEN_BYTES = 13;
const IMAGE_BYTES = 10;
const XMP = '!\xff\x0bXMP DataXMP';
/**
 * Unlike other GIF data, XMP is not split into length-prefixed sub-blocks. It is followed by a "magic trailer" of this
 * length, which makes a reader that expects sub-blocks still arrive at the extension's end.
 */
const XMP_TRAILER_BYTES = 258;

/** Resolves to the offset at which the image ends. */
export async function eraseInGif(gif: Region): Promise<number> {
  let at = SCREEN_BYTES + (await paletteBytes(gif, SCREEN_FLAGS));
  while (at < gif.size) {
    const [start, head] = [at, await gif.text(at, XMP.length)];
    if (head.startsWith(';')) return at + 1;
    if (head.startsWith('!')) at += 2;
    else if (head.startsWith(',')) at += IMAGE_BYTES + (await paletteBytes(gif, at + 9)) + 1;
    else throw new Doubt('a block is damaged');
    at = await endOfBlocks(gif, at);
    if (head !== XMP) continue;
    const length = at - start - XMP.length - XMP_TRAILER_BYTES;
    await gif.part(start + XMP.length, length).attempt(eraseInXmp);
  }
  return gif.size;
}

async function paletteBytes(gif: Region, flagsAt: number): Promise<number> {
  const flags = await gif.number(flagsAt, 1);
  return flags & 0x80 ? 3 * 2 ** ((flags & 7) + 1) : 0;
}

/**
 * Returns the offset after a series of sub-blocks. Each sub-block begins with its length, and an empty sub-block ends
 * the series.
 */
async function endOfBlocks(gif: Region, from: number): Promise<number> {
  let at = from;
  while (at < gif.size) {
    const length = await gif.number(at, 1);
    at += 1 + length;
    if (length === 0) break;
  }
  return at;
}
