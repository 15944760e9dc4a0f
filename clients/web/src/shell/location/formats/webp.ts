// Erases the location from WebP files (RFC 9649, section 2), whose chunks consist of a type, a length and data that is
// padded to an even length.

import { Doubt, type Region } from '../region.ts';
import { eraseInExif } from './tiff.ts';
import { eraseInXmp } from './xmp.ts';

const HEADER_BYTES = 12;
const PIXELS = ['VP8 ', 'VP8L', 'ALPH', 'ANMF'];

/** Resolves to the offset at which the image ends. */
export async function eraseInWebp(webp: Region): Promise<number> {
  const end = Math.min(webp.size, 8 + (await webp.number(4, 4, true)));
  let at = HEADER_BYTES;
  while (at + 8 <= end) {
    const [type, length] = [await webp.text(at, 4), await webp.number(at + 4, 4, true)];
    if (!/^[\w ]{3}[\w \0]$/.test(type)) throw new Doubt('a chunk is damaged');
    if (type === 'EXIF') await webp.part(at + 8, length).attempt(eraseInExif);
    else if (type.startsWith('XMP')) await webp.part(at + 8, length).attempt(eraseInXmp);
    else if (!PIXELS.includes(type)) await webp.part(at + 8, length).eraseEmbedded();
    at += 8 + length + (length % 2);
  }
  return Math.min(at, webp.size);
}
