// Finds embedded files in data with a proprietary layout, such as the extra pictures of MPF and Ultra HDR, the video of
// a motion photo, and previews. Each manufacturer indexes such files differently, but every file begins with the
// signature of its format.

import type { Bytes } from '../edited-blob.ts';
import { Doubt, type Region, SIGNATURE_BYTES } from '../region.ts';
import { eraseInBoxes } from './boxes.ts';
import { eraseInJpeg, isJpeg, JPEG_SIGNATURE } from './jpeg.ts';
import { eraseInPng, PNG_SIGNATURE } from './png.ts';
import { EXIF_PREFIX, eraseInExif } from './tiff.ts';

/** A reader resolves to the length of the file that begins at `rest`, or to 0 if the signature was a false match. */
type Reader = (rest: Region) => Promise<number>;

/** The kinds of file that a photo can contain. A file begins `before` bytes before its signature. */
const EMBEDDED: readonly { signature: string; before?: number; read: Reader }[] = [
  {
    signature: JPEG_SIGNATURE,
    read: async (rest) => ((await isJpeg(rest)) ? eraseInJpeg(rest) : 0),
  },
  { signature: PNG_SIGNATURE, read: eraseInPng },
  {
    signature: 'ftyp',
    before: 4,
    read: async (rest) => ((await rest.number(0, 3)) === 0 ? eraseInBoxes(rest) : 0),
  },
  { signature: `${EXIF_PREFIX}II*`, read: (rest) => eraseInExif(rest).then(() => 0) },
  { signature: `${EXIF_PREFIX}MM\0`, read: (rest) => eraseInExif(rest).then(() => 0) },
  // Data without a parser here, such as signed content credentials (C2PA), can contain a location too. It cannot be
  // erased, so the person is warned.
  { signature: 'GPSLatitude', read: () => Promise.reject(new Doubt('unknown data names a place')) },
];

/** This lookup table of the signatures' first bytes rules out most positions cheaply. */
const IS_FIRST_BYTE = new Uint8Array(256);
for (const { signature } of EMBEDDED) IS_FIRST_BYTE[signature.charCodeAt(0)] = 1;

export async function eraseEmbedded(data: Region): Promise<void> {
  const isSignature = (bytes: Bytes, at: number) =>
    IS_FIRST_BYTE[bytes[at] ?? 0] === 1 && embeddedAt(bytes, at) !== undefined;
  let at = await data.search(0, isSignature);
  while (at < data.size) {
    const found = embeddedAt(await data.read(at, Math.min(SIGNATURE_BYTES, data.size - at)), 0);
    const start = at - (found?.before ?? 0);
    let end = at + 1;
    if (found !== undefined && start >= 0) {
      await data.part(start).attempt(async (rest) => {
        end = Math.max(end, start + (await found.read(rest)));
      });
    }
    at = await data.search(end, isSignature);
  }
}

function embeddedAt(bytes: Bytes, at: number) {
  return EMBEDDED.find(({ signature }) => {
    let same = 0;
    while (same < signature.length && bytes[at + same] === signature.charCodeAt(same)) same++;
    return same === signature.length;
  });
}
