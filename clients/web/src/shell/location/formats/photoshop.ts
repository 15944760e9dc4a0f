// Erases the location from Photoshop's image resources (Adobe Photoshop File Formats Specification), and from the IPTC
// records (IIM 4.2) that those resources carry in JPEG, TIFF and PSD.

import { Doubt, type Eraser, numberOf, type Region } from '../region.ts';
import { eraseInXmp } from './xmp.ts';

const RESOURCE_SIGNATURES = ['8BIM', 'PHUT', 'DCSR', 'AgHg', 'MeSa'];
const PSD_HEADER_BYTES = 26;

const IPTC_MARK = 0x1c;
const APPLICATION_RECORD = 2;
/**
 * These IPTC data sets contain a location's code and name, the city, the sublocation, the province, and the country's
 * code and name.
 */
const IPTC_PLACE = [26, 27, 90, 92, 95, 100, 101];
/** If this bit of a length field is set, the other bits give the size of the real length field, which follows. */
const EXTENDED_LENGTH = 0x8000;

const RESOURCES = new Map<number, Eraser>([
  [0x0404, eraseInIptc],
  [0x040c, (thumbnail) => thumbnail.eraseEmbedded()],
  [0x0422, (exif) => exif.attempt(exif.check.erasers.exif)],
  [0x0423, (exif) => exif.attempt(exif.check.erasers.exif)],
  [0x0424, eraseInXmp],
]);

export async function eraseInPsd(psd: Region): Promise<void> {
  const at = PSD_HEADER_BYTES + 4 + (await psd.number(PSD_HEADER_BYTES, 4));
  await eraseInResources(psd.part(at + 4, await psd.number(at, 4)));
}

/** Each resource consists of a signature, a number, a name and data. The name and the data are padded to an even length. */
export async function eraseInResources(resources: Region): Promise<void> {
  const even = (length: number) => length + (length % 2);
  let at = 0;
  while (RESOURCE_SIGNATURES.includes(await resources.text(at, 4))) {
    const erase = RESOURCES.get(await resources.number(at + 4, 2));
    const lengthAt = at + 6 + even(1 + (await resources.number(at + 6, 1)));
    const data = resources.part(lengthAt + 4, await resources.number(lengthAt, 4));
    if (erase !== undefined) await data.attempt(erase);
    at = lengthAt + 4 + even(data.size);
  }
  await expectPadding(resources, at);
}

/**
 * Removes the IPTC data sets that name a place. The remaining data sets move to the front and zeros fill the end, so
 * the block keeps its size. Readers accept the zeros, because TIFF files pad this block with zeros too.
 */
export async function eraseInIptc(iptc: Region): Promise<void> {
  // Some programs store complete Photoshop resources where the IPTC records belong.
  if ((await iptc.text(0, 4)) === '8BIM') return eraseInResources(iptc);
  const bytes = await iptc.read();
  const kept = new Uint8Array(bytes.length);
  let [at, keptBytes] = [0, 0];
  while (bytes[at] === IPTC_MARK) {
    const short = numberOf(bytes.subarray(at + 3, at + 5));
    const start = at + 5 + Math.max(0, short - EXTENDED_LENGTH);
    const length = short < EXTENDED_LENGTH ? short : numberOf(bytes.subarray(at + 5, start));
    const end = start + iptc.part(start, length).size;
    const isPlace = bytes[at + 1] === APPLICATION_RECORD && IPTC_PLACE.includes(bytes[at + 2] ?? 0);
    if (!isPlace || length === 0) {
      kept.set(bytes.subarray(at, end), keptBytes);
      keptBytes += end - at;
    }
    at = end;
  }
  if (keptBytes < at) iptc.write(0, kept.subarray(0, at));
  await expectPadding(iptc, at);
}

/** Throws unless only zeros follow `from`. The last four bytes may be anything, because they are too few to contain a record. */
async function expectPadding(region: Region, from: number): Promise<void> {
  const other = await region.search(from, (bytes, at) => bytes[at] !== 0);
  if (other + 4 < region.size) throw new Doubt('a list of records is damaged');
}
