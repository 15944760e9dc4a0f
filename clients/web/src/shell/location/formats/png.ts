// Erases the location from PNG files (third edition), whose chunks consist of a length, a type, data and a checksum.
// Metadata is in the eXIf chunk and in text chunks, where ImageMagick, GIMP and Exiv2 write it as a "raw profile" in
// hexadecimal digits.

import type { Bytes } from '../edited-blob.ts';
import { bytesOf, Doubt, type Eraser, type Region, textOf } from '../region.ts';
import { eraseInIptc } from './photoshop.ts';
import { eraseInExif } from './tiff.ts';
import { eraseInXmp, XMP_PREFIX } from './xmp.ts';

export const PNG_SIGNATURE = '\x89PNG\r\n\x1a\n';

const FRAME_BYTES = 12;
/** These chunks contain the pixels and the frames of an animation. */
const PIXELS = ['IDAT', 'fdAT', 'fcTL'];
const TEXTS = ['tEXt', 'zTXt', 'iTXt'];
/** This many bytes are read for a text chunk's keyword, language and translated keyword. */
const TEXT_HEADER_BYTES_MAX = 1024;
/**
 * Compressed text is inflated in small pieces, because a browser inflates a whole piece at once and each byte can
 * expand to a thousand.
 */
const PIECE_BYTES = 4096;
/** ImageMagick repeats each Exif tag as a text chunk with such a keyword. */
const PLACE_KEYWORD = /^(?:\w+:)*GPS(?:Dest)?(?:Latitude|Longitude|Altitude|AreaInformation)$/i;

const KEYWORDS = new Map<string, Eraser>([
  ['xml:com.adobe.xmp', eraseInXmp],
  ['raw profile type exif', inProfile(eraseInExif)],
  ['raw profile type app1', inProfile(eraseInApp1)],
  ['raw profile type xmp', inProfile(eraseInXmp)],
  ['raw profile type iptc', inProfile(eraseInIptc)],
  ['raw profile type 8bim', inProfile(eraseInIptc)],
]);

/** Resolves to the offset at which the image ends. */
export async function eraseInPng(png: Region): Promise<number> {
  let at = PNG_SIGNATURE.length;
  while (at + FRAME_BYTES <= png.size) {
    const [start, length, type] = [at, await png.number(at, 4), await png.text(at + 4, 4)];
    at += FRAME_BYTES + length;
    if (type === 'IEND') break;
    if (PIXELS.includes(type)) continue;
    if (!/^[a-z]{4}$/i.test(type)) throw new Doubt('a chunk is damaged');
    await png.part(start + 8, length).attempt(async (data) => {
      const erased = await erasedData(type, data);
      if (erased === undefined) return;
      const chunk = erased === 'all' ? new Uint8Array(0) : chunkOf(type, erased);
      png.write(start, chunk, FRAME_BYTES + length);
    });
  }
  return Math.min(at, png.size);
}

/**
 * Returns the chunk's data without the location. Returns undefined if the chunk has no location, and `all` if the chunk
 * contains nothing but a location.
 */
async function erasedData(type: string, data: Region): Promise<Bytes | 'all' | undefined> {
  if (TEXTS.includes(type)) return erasedText(type, data);
  if (type.toLowerCase() === 'zxif') throw new Doubt('Exif is compressed as in a draft of PNG');
  const erase = type.toLowerCase() === 'exif' ? eraseInExif : data.check.erasers.embedded;
  return data.erasedCopy(await data.read(), erase);
}

async function erasedText(type: string, data: Region): Promise<Bytes | 'all' | undefined> {
  const head = await data.text(0, TEXT_HEADER_BYTES_MAX);
  const [keyword = ''] = head.split('\0', 1);
  if (PLACE_KEYWORD.test(keyword)) return 'all';
  const erase = KEYWORDS.get(keyword.toLowerCase());
  if (erase === undefined) return undefined;
  const rest = head.slice(keyword.length + 1);
  // After the keyword, iTXt has a compression flag, a compression method, a language and a translated keyword. zTXt has
  // only the method.
  const fields = { iTXt: /^..[^\0]*\0[^\0]*\0/s, zTXt: /^./s }[type] ?? /^/;
  const header = fields.exec(rest)?.[0];
  if (header === undefined) throw new Doubt('a text is cut off');
  const start = keyword.length + 1 + header.length;
  const isCompressed = type === 'zTXt' || (type === 'iTXt' && !header.startsWith('\0'));
  const stored = await data.read(start);
  const erased = await data.erasedCopy(isCompressed ? await inflate(data, stored) : stored, erase);
  if (erased === undefined) return undefined;
  const text = new Blob([erased]).stream();
  const packed = isCompressed ? text.pipeThrough(new CompressionStream('deflate')) : text;
  const parts = [bytesOf(head.slice(0, start)), await new Response(packed).arrayBuffer()];
  return new Uint8Array(await new Blob(parts).arrayBuffer());
}

async function inflate({ check }: Region, compressed: Bytes): Promise<Bytes> {
  check.spend(PIECE_BYTES);
  let at = 0;
  const pieces = new ReadableStream<BufferSource>({
    pull(controller) {
      if (at >= compressed.length) return controller.close();
      controller.enqueue(compressed.subarray(at, at + PIECE_BYTES));
      at += PIECE_BYTES;
    },
  });
  const reader = pieces.pipeThrough(new DecompressionStream('deflate')).getReader();
  const parts: Bytes[] = [];
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      check.addInflated(next.value.length);
      parts.push(next.value);
    }
  } catch (cause) {
    // The rejection is ignored, because a stream that has already failed cannot be cancelled.
    await reader.cancel().catch(() => {});
    throw cause instanceof Doubt ? cause : new Doubt('a compressed text is damaged');
  }
  return new Uint8Array(await new Blob(parts).arrayBuffer());
}

/** A raw profile has its name on one line and its length on the next, followed by lines of hexadecimal digits. */
function inProfile(erase: Eraser): Eraser {
  const isDigit = (byte: number) => byte > 0x20;
  return async (profile) => {
    const header = /^\n?[^\n]*\n *\d+\n/.exec(await profile.text(0, TEXT_HEADER_BYTES_MAX))?.[0];
    if (header === undefined) throw new Doubt('a profile has no header');
    const lines = await profile.read(header.length);
    // The digits are copied in a loop, because `filter` would use eight bytes of memory per digit.
    const space = new Uint8Array(lines.length);
    let length = 0;
    for (const byte of lines) if (isDigit(byte)) space[length++] = byte;
    const digits = space.subarray(0, length);
    if (/[^0-9a-f]/i.test(textOf(digits))) throw new Doubt('a profile is damaged');
    const nibble = (at: number) => ((digits[at] ?? 0) & 15) + ((digits[at] ?? 0) > 0x39 ? 9 : 0);
    const bytes = new Uint8Array(digits.length >> 1).map(
      (_, at) => 16 * nibble(2 * at) + nibble(2 * at + 1),
    );
    const erased = await profile.erasedCopy(bytes, erase);
    if (erased === undefined) return;
    let count = 0;
    const nextDigit = () => {
      const byte = erased[count >> 1] ?? 0;
      return '0123456789abcdef'.charCodeAt(count++ % 2 === 0 ? byte >> 4 : byte & 15);
    };
    profile.write(
      header.length,
      lines.map((byte) => (isDigit(byte) ? nextDigit() : byte)),
    );
  };
}

/** An APP1 profile has the same content as the APP1 segment of a JPEG. */
async function eraseInApp1(segment: Region): Promise<void> {
  const isXmp = (await segment.text(0, XMP_PREFIX.length)) === XMP_PREFIX;
  await (isXmp ? eraseInXmp(segment.part(XMP_PREFIX.length)) : eraseInExif(segment));
}

/** The checksum is the CRC-32 of type and data (PNG, section 5.3). */
function chunkOf(type: string, data: Bytes): Bytes {
  const chunk = new Uint8Array(FRAME_BYTES + data.length);
  chunk.set(bytesOf(type), 4);
  chunk.set(data, 8);
  let crc = ~0;
  for (const byte of chunk.subarray(4, -4)) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  const view = new DataView(chunk.buffer);
  view.setUint32(0, data.length);
  view.setUint32(chunk.length - 4, ~crc >>> 0);
  return chunk;
}
