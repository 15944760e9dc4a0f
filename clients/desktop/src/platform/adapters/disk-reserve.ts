// Keeps blobs from using up the last free space of the disk. The store needs that space, and a failed write to the
// store stops the agent.

import { DiskFullError } from '../disk-full.ts';

export const RESERVE_BYTES = 16 * 1024 * 1024;
/** Other programs write to the disk too, so the free space is measured again after this many bytes. */
const ALLOWANCE_BYTES_MAX = 8 * 1024 * 1024;

/** Returns a function that runs a write of the given size, or rejects with DiskFullError if the write would use the reserve. */
export function diskReserve(directory: string, freeBytes: () => Promise<number>) {
  let allowedBytes = 0;
  let writingBytes = 0;
  let measuring: Promise<number> | undefined;
  const measure = async () => {
    // The running writes are reserved too, because the file system may not have counted them yet.
    const reserved = RESERVE_BYTES + writingBytes;
    // If the free space is unknown, the write is allowed, and fails by itself on a full disk.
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
