// Erases where a photo was taken. It overwrites the values in place, so it needs to know no image format, and the pixels, the
// orientation and the colours stay exactly as they are.

/** The tag that points to the GPS directory (Exif 2.32, section 4.6.3), and its type LONG. */
const GPS_TAG = 0x8825;
const LONG = 4;
const ENTRY_BYTES = 12;
/** The standard has 32 GPS tags. */
const GPS_ENTRIES_MAX = 64;
const ENTRIES_MAX = 512;
/** The bytes of one value, by its type (TIFF 6.0, section 2). */
const TYPE_BYTES = [0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8];
const GPS_VERSION_TAG = 0;

/** An Exif block begins like this in JPEG, HEIC, AVIF, WebP and PNG alike. */
const TIFF_HEADER = /II\*\0|MM\0\*/g;
/** The coordinates in XMP, as an attribute or an element; and those of the video in a motion photo (ISO 6709). */
const COORDINATES =
  /(?<=:Gps(?:Dest)?(?:Latitude|Longt?itude|Altitude)(?:=["']|>))[^"'<]{1,64}|[+-]\d\d\.\d{3,9}[+-]\d{3}\.\d{3,9}/gi;
const ZERO = 0x30;
const PNG_SIGNATURE = 0x89504e47;

/** Changes `photo`, and returns the offset after its last change: 0 if it had no location. */
export function eraseLocation(photo: Uint8Array): number {
  const before = new Uint8Array(photo);
  const view = new DataView(photo.buffer, photo.byteOffset, photo.length);
  // This encoding has one character for each byte.
  const text = new TextDecoder('windows-1252').decode(photo);
  const changed: number[] = [];
  for (const { index } of text.matchAll(TIFF_HEADER)) {
    if (eraseGpsDirectory(photo.subarray(index))) changed.push(index);
  }
  for (const { index, 0: value } of text.matchAll(COORDINATES)) {
    for (const digit of value.matchAll(/[1-9]/g)) photo[index + digit.index] = ZERO;
    if (/[1-9]/.test(value)) changed.push(index);
  }
  if (changed.length === 0) return 0;
  if (view.getUint32(0) === PNG_SIGNATURE) renewChecksums(view, changed);
  let end = photo.length;
  while (end > 0 && photo[end - 1] === before[end - 1]) end--;
  return end;
}

/** `tiff` may be image data that only looks like a header; then it is left alone. */
function eraseGpsDirectory(tiff: Uint8Array): boolean {
  const view = new DataView(tiff.buffer, tiff.byteOffset, tiff.length);
  const isLittle = tiff[0] === 0x49;
  const short = (at: number) => (at + 2 <= tiff.length ? view.getUint16(at, isLittle) : 0);
  const long = (at: number) => (at + 4 <= tiff.length ? view.getUint32(at, isLittle) : 0);
  const entriesOf = (directory: number, countMax: number) => {
    const length = directory >= 8 && short(directory) <= countMax ? short(directory) : 0;
    return Array.from({ length }, (_, i) => directory + 2 + i * ENTRY_BYTES);
  };
  const pointer = entriesOf(long(4), ENTRIES_MAX).find(
    (at) => short(at) === GPS_TAG && short(at + 2) === LONG && long(at + 4) === 1,
  );
  if (pointer === undefined) return false;
  const directory = long(pointer + 8);
  const entries = entriesOf(directory, GPS_ENTRIES_MAX);
  if (entries.every((at) => short(at) === GPS_VERSION_TAG)) return false;
  for (const at of entries) {
    const bytes = (TYPE_BYTES[short(at + 2)] ?? 0) * long(at + 4);
    // A shorter value stands in the entry itself.
    if (bytes > 4) tiff.fill(0, long(at + 8), long(at + 8) + bytes);
  }
  tiff.fill(0, directory, directory + 2 + entries.length * ENTRY_BYTES);
  return true;
}

/** Each chunk of a PNG is its length, type, data, and the CRC-32 of type and data (PNG, section 5.3). */
function renewChecksums(png: DataView, changed: readonly number[]): void {
  for (let chunk = 8, end = 0; chunk + 12 <= png.byteLength; chunk = end + 4) {
    end = chunk + 8 + png.getUint32(chunk);
    if (end + 4 > png.byteLength || !changed.some((at) => at >= chunk && at < end)) continue;
    let crc = ~0;
    for (let at = chunk + 4; at < end; at++) {
      crc ^= png.getUint8(at);
      for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
    }
    png.setUint32(end, ~crc >>> 0);
  }
}
