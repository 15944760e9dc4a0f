// Keeps files from taking the last free space of the disk. The store needs it, and a failed write to the store stops the
// agent.

import { DiskFullError } from '../disk-full.ts';

export const RESERVE_BYTES = 16 * 1024 * 1024;
/** Other programs write to the disk too, so its free space is read again after this many bytes. */
const ALLOWANCE_BYTES_MAX = 8 * 1024 * 1024;

/** The returned function runs a write of this many bytes, or rejects with DiskFullError. */
export function diskReserve(directory: string, freeBytes: () => Promise<number>) {
  let allowedBytes = 0;
  let writingBytes = 0;
  let measuring: Promise<number> | undefined;
  const measure = async () => {
    // The disk may not have counted the running writes yet.
    const reserved = RESERVE_BYTES + writingBytes;
    // If the free space is unknown, the write itself finds out.
    const spare = (await freeBytes().catch(() => Infinity)) - reserved;
    allowedBytes = Math.min(spare, ALLOWANCE_BYTES_MAX);
    measuring = undefined;
    return spare;
  };
  return async (bytes: number, write: () => Promise<unknown>): Promise<void> => {
    while (allowedBytes < Math.min(bytes, ALLOWANCE_BYTES_MAX)) {
      measuring ??= measure();
      if ((await measuring) < bytes) throw new DiskFullError(directory);
    }
    allowedBytes -= bytes;
    writingBytes += bytes;
    try {
      await write();
    } finally {
      writingBytes -= bytes;
    }
  };
}
