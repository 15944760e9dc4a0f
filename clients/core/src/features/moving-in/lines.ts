// Reads a large file line by line, one slice at a time.

import { concatBytes } from '@rockpool/protocol';

export const SLICE_BYTES = 256 * 1024;
const LF = 10;
const UTF8 = new TextDecoder();

/** Yields the lines of a history file, which is always UTF-8, in batches and without their LF. */
export async function* linesOf(
  size: number,
  read: (offset: number, length: number) => Promise<Uint8Array>,
): AsyncGenerator<readonly string[]> {
  let begun: Uint8Array[] = [];
  for (let offset = 0; offset < size; offset += SLICE_BYTES) {
    const slice = await read(offset, Math.min(SLICE_BYTES, size - offset));
    const end = slice.lastIndexOf(LF);
    if (end >= 0) {
      yield UTF8.decode(concatBytes(...begun, slice.subarray(0, end))).split('\n');
      begun = [];
    }
    begun.push(slice.subarray(end + 1));
  }
  const last = UTF8.decode(concatBytes(...begun));
  if (last !== '') yield [last];
}
