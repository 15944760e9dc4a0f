// Reserves disk space for messages. Browsers do not report the real free space (Chromium's estimate is always
// ten gigabytes or more), so files may fill the disk. A reserve file takes up some space, and is deleted when
// a message needs it.

import type { BlobPort } from '@rockpool/client-core';

export const RESERVE_NAME = 'reserve';
const RESERVE_BYTES = 16 * 1024 * 1024;
const CHUNK_BYTES = 64 * 1024;

type Blobs = Pick<BlobPort, 'size' | 'write' | 'flush' | 'remove'>;

/** Returns false if the disk is too full for the whole reserve. */
export async function fillReserve(blobs: Blobs): Promise<boolean> {
  try {
    for (let at = (await blobs.size(RESERVE_NAME)) ?? 0; at < RESERVE_BYTES; at += CHUNK_BYTES) {
      // Use random bytes, because a compressing file system would reserve no space for zeros.
      await blobs.write(RESERVE_NAME, at, crypto.getRandomValues(new Uint8Array(CHUNK_BYTES)));
    }
    await blobs.flush(RESERVE_NAME);
    return true;
  } catch (cause) {
    return !isFull(cause);
  }
}

export type RetryWhenFull = <T>(write: () => Promise<T>) => Promise<T>;

/** Wraps writes: if the disk is full, calls `onFull`, deletes the reserve and tries once more. */
export function releaseReserveWhenFull(blobs: Blobs, onFull: () => void): RetryWhenFull {
  return (write) =>
    write().catch(async (cause) => {
      if (!isFull(cause)) throw cause;
      onFull();
      await blobs.remove(RESERVE_NAME);
      return write();
    });
}

export function isFull(cause: unknown): boolean {
  return cause instanceof Error && cause.name === 'QuotaExceededError';
}
