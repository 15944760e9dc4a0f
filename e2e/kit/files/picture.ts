// Creates PNG images.
import { crc32, deflateSync } from 'node:zlib';

const SIZE = 64;
const GREY = 0;
const COLOURS = 2;
const SIGNATURE = Buffer.from([0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a]);

/** A grey gradient of 64 by 64 pixels (PNG, third edition, section 5). */
export function smallPicture(): Uint8Array {
  return pictureThatClaims(SIZE, SIZE);
}

/** The same pixels under a header with another size. */
export function pictureThatClaims(width: number, height: number): Uint8Array {
  const rows = Buffer.alloc((SIZE + 1) * SIZE);
  for (let y = 0; y < SIZE; y += 1) rows.fill(4 * y, y * (SIZE + 1) + 1, (y + 1) * (SIZE + 1));
  return png(width, height, GREY, rows);
}

/** Converts the file in which Xvfb keeps its screen: X Window Dump, with blue, green, red and a fourth byte for each pixel. */
export function pictureOfScreen(dump: Buffer): Uint8Array {
  const [width, height] = [dump.readUInt32BE(16), dump.readUInt32BE(20)];
  const pixels = dump.subarray(-4 * width * height);
  const rows = Buffer.alloc((3 * width + 1) * height);
  for (let at = 0; at < width * height; at += 1) {
    rows.writeUIntBE(pixels.readUIntLE(4 * at, 3), 3 * at + Math.floor(at / width) + 1, 3);
  }
  return png(width, height, COLOURS, rows);
}

/** Each row begins with a byte for its filter. */
function png(width: number, height: number, colourType: number, rows: Buffer): Uint8Array {
  const header = Buffer.alloc(13);
  header.writeUInt32BE(width, 0);
  header.writeUInt32BE(height, 4);
  header.set([8, colourType], 8);
  return Buffer.concat([
    SIGNATURE,
    chunk('IHDR', header),
    chunk('IDAT', deflateSync(rows)),
    chunk('IEND', Buffer.alloc(0)),
  ]);
}

function chunk(type: string, data: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(data.length);
  const content = Buffer.concat([Buffer.from(type, 'latin1'), data]);
  const checksum = Buffer.alloc(4);
  checksum.writeUInt32BE(crc32(content));
  return Buffer.concat([length, content, checksum]);
}
