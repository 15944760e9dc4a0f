// Defines a received file that is to be saved, and reads such a file from the local disk.

import { type FileHandle, open } from 'node:fs/promises';
import type { Bytes } from '@rockpool/protocol';
import { SLICE_BYTES_MAX } from '../frames.ts';

export interface ReceivedFile {
  readonly name: string;
  readonly size: number;
  /** If set, this path names a local file with exactly the same content. */
  readonly path?: string;
  /** The returned bytes are valid until the next read. */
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
