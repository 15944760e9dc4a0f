// If standard input is a block device or a directory, Node's `process.stdin` is an empty stream that reports no error.

import { createReadStream, fstatSync } from 'node:fs';

const READ_BYTES = 1024 * 1024;

export function standardInput(): { chunks: AsyncIterable<Uint8Array>; isDirectory: boolean } {
  const stats = fstatSync(0);
  const chunks = stats.isBlockDevice()
    ? createReadStream('', { fd: 0, autoClose: false, highWaterMark: READ_BYTES })
    : process.stdin;
  return { chunks, isDirectory: stats.isDirectory() };
}
