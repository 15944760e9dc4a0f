// Erases the location from TIFF 6.0 data, which is also the format of Exif (CIPA DC-008), DNG and most camera raw
// files.

import { Doubt, type Eraser, numberOf, type Region } from '../region.ts';
import { eraseInIptc, eraseInResources } from './photoshop.ts';
import { eraseInXmp } from './xmp.ts';

/** The raw formats of Olympus and Panasonic use their own magic numbers. */
export const TIFF_SIGNATURES = ['II*\0', 'MM\0*', 'IIRO', 'IIRS', 'MMOR', 'IIU\0'];
export const EXIF_PREFIX = 'Exif\0\0';

const ENTRY_BYTES = 12;
/** The size of one value in bytes, indexed by the field type (TIFF 6.0, section 2). */
const TYPE_BYTES = [0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8, 4];
const RATIONALS = [5, 10];

const TAG = {
  panasonicJpeg: 0x002e,
  stripOffsets: 0x0111,
  stripBytes: 0x0117,
  subDirectories: 0x014a,
  jpegOffset: 0x0201,
  jpegBytes: 0x0202,
  xmp: 0x02bc,
  iptc: 0x83bb,
  resources: 0x8649,
  exif: 0x8769,
  gps: 0x8825,
  makerNote: 0x927c,
} as const;
const NESTED = new Map<number, Eraser>([
  [TAG.panasonicJpeg, (value) => value.eraseEmbedded()],
  [TAG.xmp, eraseInXmp],
  [TAG.iptc, eraseInIptc],
  [TAG.resources, eraseInResources],
]);
/**
 * These tags may reveal a location but cannot be removed: GeoTIFF's tie points and matrix, which a map needs, and the
 * compressed original file that a DNG may contain.
 */
const UNREMOVABLE = [0x8482, 0x85d8, 0xc68c];
/** These GPS tags contain the latitude, longitude and altitude, the destination's latitude and longitude, and the area's name. */
const GPS_PLACE = [0x02, 0x04, 0x06, 0x14, 0x16, 0x1c];
/** Panasonic and Nikon cameras also write place names into their maker notes. The tags are from ExifTool's tables. */
const PANASONIC = { header: 'Panasonic\0\0\0', tags: [0x67, 0x69, 0x6b, 0x6d, 0x6f, 0x80] };
const NIKON = { header: 'Nikon\0\x02', tiffAt: 10, tags: [0x39] };

interface Tiff {
  readonly region: Region;
  readonly isLittle: boolean;
}

interface Entry {
  readonly tag: number;
  readonly type: number;
  readonly count: number;
  /**
   * Throws if the value lies outside the file. The check is deferred to this call, because it matters only for tags
   * that are read.
   */
  value(): Region;
}

/** The prefix `Exif\0\0` is optional, because outside JPEG some programs write it and others do not. */
export async function eraseInExif(exif: Region): Promise<void> {
  const hasPrefix = (await exif.text(0, 5)) === EXIF_PREFIX.slice(0, 5);
  await eraseInTiff(exif.part(hasPrefix ? EXIF_PREFIX.length : 0));
}

export async function eraseInTiff(region: Region): Promise<void> {
  const { tiff, first } = await open(region);
  // Iterating over a Set also visits the directories that are added during the loop, and visits no directory twice.
  const directories = new Set([first]);
  // The next-directory pointer after an Exif directory is not followed. It has no meaning, and some writers omit it.
  const exifDirectories = new Set<number>();
  const makerNotes = new Map<number, Entry>();
  let hadPosition = false;
  for (const at of directories) {
    if (at === 0) continue;
    await region.attempt(async () => {
      const entries = await entriesAt(tiff, at);
      for (const entry of entries) {
        if (entry.tag === TAG.makerNote) makerNotes.set(at, entry);
        else if (entry.tag === TAG.exif || entry.tag === TAG.subDirectories) {
          for (const inner of await numbersOf(tiff, entry)) {
            directories.add(inner);
            if (entry.tag === TAG.exif) exifDirectories.add(inner);
          }
        } else if (entry.tag === TAG.gps) {
          const [gps = 0] = await numbersOf(tiff, entry);
          if (gps !== 0 && (await eraseGps(tiff, gps))) hadPosition = true;
        } else await eraseInValue(region, entry);
      }
      await eraseInPreviews(tiff, entries);
      if (exifDirectories.has(at)) return;
      const end = at + 2 + entries.length * ENTRY_BYTES;
      const next = end + 4 <= region.size ? await region.number(end, 4, tiff.isLittle) : 0;
      if (next < region.size) directories.add(next);
    });
  }
  if (hadPosition) for (const note of makerNotes.values()) await erasePlaceNames(tiff, note);
}

/** Canon's CR3 stores the GPS directory as the first directory of a separate TIFF structure. */
export async function eraseInGpsTiff(region: Region): Promise<void> {
  const { tiff, first } = await open(region);
  await eraseGps(tiff, first);
}

async function open(region: Region): Promise<{ tiff: Tiff; first: number }> {
  const signature = await region.text(0, 4);
  if (!TIFF_SIGNATURES.includes(signature)) throw new Doubt('Exif has no header');
  const isLittle = signature.startsWith('II');
  return { tiff: { region, isLittle }, first: await region.number(4, 4, isLittle) };
}

async function entriesAt({ region, isLittle }: Tiff, at: number): Promise<Entry[]> {
  const length = await region.number(at, 2, isLittle);
  const view = new DataView((await region.read(at + 2, length * ENTRY_BYTES)).buffer);
  return Array.from({ length }, (_, index) => {
    const own = index * ENTRY_BYTES;
    const [type, count] = [view.getUint16(own + 2, isLittle), view.getUint32(own + 4, isLittle)];
    const bytes = (TYPE_BYTES[type] ?? 1) * count;
    // A value of up to four bytes is stored in the entry itself.
    const start = bytes <= 4 ? at + 2 + own + 8 : view.getUint32(own + 8, isLittle);
    const value = () => region.part(start, bytes);
    return { tag: view.getUint16(own, isLittle), type, count, value };
  });
}

async function numbersOf({ region, isLittle }: Tiff, entry: Entry): Promise<number[]> {
  region.check.list(entry.count);
  const bytes = await entry.value().read();
  const width = entry.type === 3 ? 2 : 4;
  return Array.from({ length: Math.floor(bytes.length / width) }, (_, index) =>
    numberOf(bytes.subarray(index * width, (index + 1) * width), isLittle),
  );
}

async function eraseInValue(region: Region, { tag, value }: Entry): Promise<void> {
  const erase = NESTED.get(tag);
  if (erase !== undefined) await region.attempt(() => erase(value()));
  if (UNREMOVABLE.includes(tag)) region.check.doubt ??= 'a tag cannot be removed';
}

/** A thumbnail or preview is a JPEG, and may have its own Exif data. */
async function eraseInPreviews(tiff: Tiff, entries: readonly Entry[]): Promise<void> {
  const { region } = tiff;
  const single = async (tag: number) => {
    const entry = entries.find((it) => it.tag === tag && it.count === 1);
    return (entry && (await numbersOf(tiff, entry))[0]) ?? 0;
  };
  const pointers = [
    [TAG.jpegOffset, TAG.jpegBytes],
    [TAG.stripOffsets, TAG.stripBytes],
  ] as const;
  for (const [offsetTag, bytesTag] of pointers) {
    const [at, length] = [await single(offsetTag), await single(bytesTag)];
    // Editors often cut off a thumbnail but keep its pointer, so the JPEG signature is checked first.
    if ((await region.text(at, 2)) !== '\xff\xd8') continue;
    await region.part(at, Math.min(length, region.size - at)).eraseEmbedded();
  }
}

/** Erases a GPS directory. Returns false if it holds no position, as when the camera had no GPS fix. */
async function eraseGps(tiff: Tiff, at: number): Promise<boolean> {
  const entries = await entriesAt(tiff, at);
  let hasPlace = false;
  for (const { tag, type, value } of entries) {
    if (!GPS_PLACE.includes(tag)) continue;
    const isNumerator = (index: number) => !RATIONALS.includes(type) || index % 8 < 4;
    hasPlace ||= (await value().read()).some((byte, index) => byte !== 0 && isNumerator(index));
  }
  if (!hasPlace) return false;
  // The new directory contains only the GPS version 2.3, which the standard requires, and no pointer to a next
  // directory.
  const directory = new DataView(new ArrayBuffer(2 + entries.length * ENTRY_BYTES));
  directory.setUint16(0, 1, tiff.isLittle);
  directory.setUint16(4, 1, tiff.isLittle);
  directory.setUint32(6, 4, tiff.isLittle);
  directory.setUint16(10, 0x0203);
  tiff.region.write(at, new Uint8Array(directory.buffer));
  for (const { value } of entries) {
    await tiff.region.attempt(async () => value().size > 4 && value().clear());
  }
  return true;
}

async function erasePlaceNames(outer: Tiff, note: Entry): Promise<void> {
  const clear = async (tiff: Tiff, at: number, tags: readonly number[]) => {
    for (const { tag, value } of await entriesAt(tiff, at)) if (tags.includes(tag)) value().clear();
  };
  const value = note.value();
  const head = await value.text(0, PANASONIC.header.length);
  if (head === PANASONIC.header) {
    await clear(outer, outer.region.offsetOf(value) + head.length, PANASONIC.tags);
  } else if (head.startsWith(NIKON.header)) {
    const { tiff, first } = await open(value.part(NIKON.tiffAt));
    await clear(tiff, first, NIKON.tags);
  }
}
