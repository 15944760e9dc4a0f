// If standard input is a block device or a directory, Node's `process.stdin` is an empty stream that reports no error.

import { createReadStream, fstatSync, type Stats } from 'node:fs';

const READ_BYTES = 1024 * 1024;

export function standardInput(): { chunks: AsyncIterable<Uint8Array>; isDirectory: boolean } {
  const stats = statsOfInput();
  const chunks = stats?.isBlockDevice()
    ? createReadStream('', { fd: 0, autoClose: false, highWaterMark: READ_BYTES })
    : process.stdin;
  return { chunks, isDirectory: stats?.isDirectory() === true };
}

function statsOfInput(): Stats | undefined {
  try {
    return fstatSync(0);
  } catch {
    // On Windows this can fail for a console, which is neither a block device nor a directory.
    return undefined;
  }
}
