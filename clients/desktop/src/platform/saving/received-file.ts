// A file that has arrived and is to be saved, and how it is read from a local file.

import { type FileHandle, open } from 'node:fs/promises';
import type { Bytes } from '@rockpool/protocol';
import { SLICE_BYTES_MAX } from '../frames.ts';

export interface ReceivedFile {
  readonly name: string;
  readonly size: number;
  /** A local file with exactly this content. */
  readonly path?: string;
  /** The bytes are valid until the next read. */
  read(offset: number, length: number): Promise<Bytes>;
}

export async function withLocalFile<T>(
  path: string,
  name: string,
  use: (file: ReceivedFile) => Promise<T>,
): Promise<T> {
  const handle = await open(path);
  try {
    return await use({ name, size: (await handle.stat()).size, path, read: readerOf(handle) });
  } finally {
    await handle.close();
  }
}

export function readerOf(handle: FileHandle): ReceivedFile['read'] {
  const shared = new Uint8Array(SLICE_BYTES_MAX);
  return async (offset, length) => {
    const bytes = length <= shared.length ? shared : new Uint8Array(length);
    let done = 0;
    while (done < length) {
      const { bytesRead } = await handle.read(bytes, done, length - done, offset + done);
      if (bytesRead === 0) break;
      done += bytesRead;
    }
    return bytes.subarray(0, done);
  };
}
