// Erases the location from JPEG files (ITU-T T.81, annex B), whose application segments contain the metadata (XMP
// specification, part 3, section 1.1.3).

import type { Bytes } from '../edited-blob.ts';
import { Doubt, eraseInPieces, type Region } from '../region.ts';
import { eraseInResources } from './photoshop.ts';
import { eraseInExif } from './tiff.ts';
import { eraseInXmp, XMP_PREFIX } from './xmp.ts';

export const JPEG_SIGNATURE = '\xff\xd8\xff';

const MARK = 0xff;
const FIRST_SEGMENT = 0xc0;
const FIRST_RESTART = 0xd0;
const START_OF_IMAGE = 0xd8;
const END_OF_IMAGE = 0xd9;
const START_OF_SCAN = 0xda;
const APP0 = 0xe0;

const EXIF = 'Exif\0';
const EXTENDED_XMP = 'http://ns.adobe.com/xmp/extension/\0';
const RESOURCES = 'Photoshop 3.0\0';
/** Extended XMP is split over segments. Each begins with the whole text's GUID, its length and the piece's offset. */
const GUID_BYTES = 32;
const PIECE_HEADER_BYTES = GUID_BYTES + 8;
/** At this position, the header of Fujifilm's raw format stores the offset and length of the embedded JPEG. */
const RAF_POINTER = 84;

/** The 3-byte JPEG signature can occur by chance, so a second segment must follow the first. */
export async function isJpeg(data: Region): Promise<boolean> {
  if (data.size < 6 || (await data.number(3, 1)) < FIRST_SEGMENT) return false;
  return (await data.text(4 + (await data.number(4, 2)), 1)) === '\xff';
}

/** Resolves to the offset at which the image ends. */
export async function eraseInJpeg(jpeg: Region): Promise<number> {
  const segments: Region[] = [];
  let end = jpeg.size;
  await jpeg.attempt(async () => {
    end = await findMetadata(jpeg, segments);
  });
  const resources: Region[] = [];
  const extended = new Map<string, { offset: number; piece: Region }[]>();
  for (const segment of segments) {
    await segment.attempt(async () => {
      const head = await segment.text(0, EXTENDED_XMP.length + GUID_BYTES);
      if (head.startsWith(EXIF)) await eraseInExif(segment);
      else if (head.startsWith(XMP_PREFIX)) await eraseInXmp(segment.part(XMP_PREFIX.length));
      else if (head.startsWith(RESOURCES)) resources.push(segment.part(RESOURCES.length));
      else if (head.startsWith(EXTENDED_XMP)) {
        const piece = segment.part(EXTENDED_XMP.length + PIECE_HEADER_BYTES);
        const offset = await segment.number(EXTENDED_XMP.length + GUID_BYTES + 4, 4);
        const pieces = extended.get(head) ?? [];
        pieces.push({ offset, piece });
        extended.set(head, pieces);
      } else await segment.eraseEmbedded();
    });
  }
  await eraseInPieces(resources, eraseInResources);
  // The GUID of extended XMP is a digest of the original text. It is not updated, because readers use it to find the
  // pieces.
  for (const pieces of extended.values()) {
    const sorted = pieces.toSorted((a, b) => a.offset - b.offset).map(({ piece }) => piece);
    await eraseInPieces(sorted, eraseInXmp);
  }
  return end;
}

/**
 * Adds all application segments and comments to `segments`, including those between scans. Resolves to the offset at
 * which the image ends.
 */
async function findMetadata(jpeg: Region, segments: Region[]): Promise<number> {
  let hasScan = false;
  for (let at = 2; ; ) {
    // The search skips the coded pixels and, as decoders do, any stray bytes between segments.
    const next = await jpeg.search(at, isMarker);
    if (!hasScan && next > at) await jpeg.part(at, next - at).eraseEmbedded();
    at = next;
    if (at === jpeg.size) return at;
    const marker = await jpeg.number(at + 1, 1);
    if (marker === END_OF_IMAGE) return at + 2;
    if (marker === START_OF_IMAGE) return at;
    const length = await jpeg.number(at + 2, 2);
    if (length < 2) throw new Doubt('a segment has no length');
    jpeg.check.list();
    if (marker >= APP0) segments.push(jpeg.part(at + 4, length - 2));
    hasScan ||= marker === START_OF_SCAN;
    at = Math.min(jpeg.size, at + 2 + length);
  }
}

function isMarker(bytes: Bytes, at: number): boolean {
  if (bytes[at] !== MARK) return false;
  const marker = bytes[at + 1] ?? 0;
  const isRestart = marker >= FIRST_RESTART && marker < START_OF_IMAGE;
  return marker >= FIRST_SEGMENT && marker !== MARK && !isRestart;
}

export async function eraseInRaf(raf: Region): Promise<void> {
  const [offset, length] = [await raf.number(RAF_POINTER, 4), await raf.number(RAF_POINTER + 4, 4)];
  await raf.part(offset, length).eraseEmbedded();
}
