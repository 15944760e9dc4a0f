// Frees the memory of a byte buffer without waiting for the garbage collector.

import type { Bytes } from '@rockpool/protocol';

/**
 * Detaches the buffer, which the caller must not use again. Otherwise V8 runs a full garbage collection after every few
 * dozen MiB of discarded buffers, which takes a third of a file transfer's CPU time. Does nothing for a view into a
 * larger buffer, or where the platform cannot detach buffers.
 */
export function freeBuffer({ buffer, length }: Bytes): void {
  if (length !== buffer.byteLength) return;
  try {
    (buffer as { transfer?(length: number): unknown }).transfer?.(0);
  } catch {
    // A buffer that belongs to the platform cannot be detached, and is left alone.
  }
}
