// Erases the location from files that consist of ISO base media boxes: HEIC, AVIF, JPEG XL, JPEG 2000, Canon's CR3, and
// the MP4 or QuickTime video of a motion photo.

import { toHex } from '@rockpool/protocol';
import { bytesOf, Doubt, numberOf, type Region } from '../region.ts';
import { type Box, boxesIn, leadingBoxes, VERSION_BYTES } from './box-list.ts';
import { eraseInExifItem, eraseInItems } from './heif-items.ts';
import { eraseInIptc } from './photoshop.ts';
import { eraseInExif, eraseInGpsTiff } from './tiff.ts';
import { eraseInXmp } from './xmp.ts';

const PHOTO_BRANDS = ['mif1', 'mif2', 'msf1', 'heic', 'heix', 'avif', 'avis', 'crx '];
const CONTAINERS = ['moov', 'trak', 'mdia', 'minf', 'stbl', 'udta'];
/** These boxes contain a GPS position. Android and QuickTime write `©xyz`, and 3GPP writes `loci`. */
const LOCATION_BOXES = ['\xa9xyz', 'loci'];
/** These track types record GPS positions over time. `gpmd` is GoPro's, and `camm` is Google's camera motion track. */
const POSITION_TRACKS = ['gpmd', 'camm'];
/** These boxes contain embedded files: a motion photo's video (Google's `mpvd`, Samsung's `sefd`), and C2PA data. */
const WITH_EMBEDDED = ['mpvd', 'sefd', 'jumb'];
const LOCATION_KEY = /(?:^|\.)(?:location|gps)(?:$|[._-])/i;

const UUID_BYTES = 16;
const ERASERS_BY_UUID = new Map<string, (content: Region, file: Region) => Promise<unknown>>([
  ['be7acfcb97a942e89c71999491e3afac', eraseInXmp],
  // The next two UUIDs identify Exif and IPTC in JPEG 2000.
  ['4a706754696666457869662d3e4a5032', eraseInExif],
  ['33c7a4d2b81d4723a0baf1a3e097ad38', eraseInIptc],
  // This UUID identifies the metadata container of CR3.
  ['85c0b687820f11e08111f4ce462b6a48', eraseInContainer],
]);

/** `head` is the start of a file whose first box lists its brands. */
export function isPhotoBrand(head: string): boolean {
  const brands = head.slice(8, numberOf(bytesOf(head.slice(0, 4)))).match(/..../gs) ?? [];
  return brands.some((brand) => PHOTO_BRANDS.includes(brand));
}

/** Resolves to the offset at which the last box ends. */
export async function eraseInBoxes(file: Region): Promise<number> {
  const { boxes, end } = await leadingBoxes(file);
  let at = 0;
  for (const box of boxes) {
    const isNextFile = at > 0 && box.type === 'ftyp' && boxes[0]?.type === 'ftyp';
    // The type is checked too, because appended data may have a plausible box length by chance.
    if (isNextFile || !/^[ -~]{4}$/.test(box.type)) return at;
    await box.content.attempt(() => eraseInBox(box, file));
    at += box.whole.size;
  }
  const cutOff = await file.text(end + 4, 4);
  if (cutOff === 'meta' || cutOff === 'moov') throw new Doubt('a box is cut off');
  return end;
}

async function eraseInContainer(container: Region, file: Region): Promise<void> {
  for (const box of await boxesIn(container)) await container.attempt(() => eraseInBox(box, file));
}

async function eraseInBox(box: Box, file: Region): Promise<unknown> {
  const { type, content } = box;
  if (CONTAINERS.includes(type)) return eraseInContainer(content, file);
  if (LOCATION_BOXES.includes(type)) return free(box);
  if (WITH_EMBEDDED.includes(type)) return content.eraseEmbedded();
  switch (type) {
    case 'meta':
      return eraseInMeta(content, file);
    case 'uuid':
      return eraseInUuid(content, file);
    case 'Exif':
      return eraseInExifItem(content);
    case 'XMP_':
    case 'xml ':
      return eraseInXmp(content);
    case 'CMT4':
      return eraseInGpsTiff(content);
    case 'brob':
      // JPEG XL compresses boxes with Brotli, which not all browsers offer to pages.
      throw new Doubt('a box is compressed');
    case 'stsd':
      if (POSITION_TRACKS.includes(await content.text(12, 4)))
        throw new Doubt('a track has positions');
  }
  return undefined;
}

async function eraseInUuid(box: Region, file: Region): Promise<unknown> {
  const erase = ERASERS_BY_UUID.get(toHex(await box.read(0, UUID_BYTES)));
  return erase === undefined ? box.eraseEmbedded() : erase(box.part(UUID_BYTES), file);
}

/** In QuickTime, each value in the `ilst` box is identified by the index of its name in the `keys` box. */
async function eraseInMeta(meta: Region, file: Region): Promise<void> {
  // QuickTime's `meta` box has no version field, so the field is skipped only if it is present.
  const boxes = await boxesIn(meta.part((await meta.number(0, 4)) === 0 ? VERSION_BYTES : 0));
  const places = new Set<number>();
  for (const { content } of boxes.filter(({ type }) => type === 'keys')) {
    for (const [index, key] of (await boxesIn(content.part(VERSION_BYTES + 4))).entries()) {
      if (LOCATION_KEY.test(await key.content.text(0, key.content.size))) places.add(index + 1);
    }
  }
  for (const { content } of boxes.filter(({ type }) => type === 'ilst')) {
    for (const value of await boxesIn(content)) {
      if (LOCATION_BOXES.includes(value.type) || places.has(numberOf(bytesOf(value.type))))
        free(value);
    }
  }
  await eraseInItems(boxes, file);
}

/** Clears a box and changes its type to `free`, which every reader skips. */
function free({ whole, content }: Box): void {
  whole.write(4, bytesOf('free'));
  content.clear();
}
