// Erases the location from the items of HEIC and AVIF files (ISO/IEC 23008-12, annex A). The `iinf` box gives each
// item's type, and the `iloc` box gives the item's extents.

import { Doubt, type Eraser, eraseInPieces, type Region } from '../region.ts';
import { type Box, boxesIn, VERSION_BYTES } from './box-list.ts';
import { eraseInExif } from './tiff.ts';
import { eraseInXmp } from './xmp.ts';

/** This many bytes are read for an item's name, media type and encoding. */
const DESCRIPTION_BYTES_MAX = 1024;

/** `boxes` are the children of a `meta` box, and their offsets are relative to `file`. */
export async function eraseInItems(boxes: readonly Box[], file: Region): Promise<void> {
  const contentOf = (wanted: string) => boxes.find(({ type }) => type === wanted)?.content;
  const [infos, locations] = [contentOf('iinf'), contentOf('iloc')];
  if (infos === undefined || locations === undefined) return;
  const erasers = new Map<number, Eraser>();
  const countBytes = (await infos.number(0, 1)) === 0 ? 2 : 4;
  for (const { content } of await boxesIn(infos.part(VERSION_BYTES + countBytes))) {
    const version = await content.number(0, 1);
    if (version < 2) throw new Doubt('an item has no type');
    const idBytes = version === 2 ? 2 : 4;
    const erase = eraserOf(await content.text(VERSION_BYTES + idBytes + 2, DESCRIPTION_BYTES_MAX));
    if (erase !== undefined) erasers.set(await content.number(VERSION_BYTES, idBytes), erase);
  }
  for await (const { id, method, extents } of itemLocations(locations)) {
    const erase = erasers.get(id);
    if (erase === undefined) continue;
    await file.attempt(async () => {
      const data = [file, contentOf('idat')][method];
      if (data === undefined) throw new Doubt('an item is made of other items');
      // A length of 0 means that the extent reaches to the end of the data.
      const pieces = extents.map(({ offset, length }) => data.part(offset, length || undefined));
      await eraseInPieces(pieces, erase);
    });
  }
}

/** Returns the eraser for an item, or undefined for coded pixels and items derived from them. */
function eraserOf(description: string): Eraser | undefined {
  const type = description.slice(0, 4);
  const [, mediaType, encoding] = description.slice(4).split('\0');
  if (type === 'Exif') return eraseInExifItem;
  if (type === 'mime' && encoding) return () => Promise.reject(new Doubt('an item is compressed'));
  if (type === 'mime' && mediaType === 'application/rdf+xml') return eraseInXmp;
  return ['mime', 'uri ', 'jpeg'].includes(type) ? (item) => item.eraseEmbedded() : undefined;
}

/** An Exif item begins with the 4-byte offset of its TIFF header, as does the Exif box of JPEG XL. */
export async function eraseInExifItem(item: Region): Promise<void> {
  await eraseInExif(item.part(4 + (await item.number(0, 4))));
}

/** Parses the item location box, `iloc` (ISO/IEC 14496-12, section 8.11.3). */
async function* itemLocations(box: Region) {
  let at = 0;
  const next = (length: number) => {
    at += length;
    return box.number(at - length, length);
  };
  const version = (await next(VERSION_BYTES)) >>> 24;
  const widths = await next(2);
  const [offsetBytes, lengthBytes] = [widths >> 12, (widths >> 8) & 15];
  const [baseBytes, indexBytes] = [(widths >> 4) & 15, version === 0 ? 0 : widths & 15];
  const idBytes = version < 2 ? 2 : 4;
  for (let items = await next(idBytes); items > 0; items--) {
    const id = await next(idBytes);
    const method = version === 0 ? 0 : (await next(2)) & 15;
    const isInOtherFile = (await next(2)) !== 0;
    const base = await next(baseBytes);
    const extents: { offset: number; length: number }[] = [];
    for (let count = await next(2); count > 0; count--) {
      at += indexBytes;
      extents.push({ offset: base + (await next(offsetBytes)), length: await next(lengthBytes) });
    }
    if (!isInOtherFile) yield { id, method, extents };
  }
}
