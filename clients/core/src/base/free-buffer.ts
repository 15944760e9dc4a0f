// Frees the memory of a byte buffer without waiting for the garbage collector.

import type { Bytes } from '@rockpool/protocol';

/**
 * The bytes must no longer be in use, and are empty afterwards. Without this call, V8 collects the whole heap after
 * every few dozen MiB of dropped buffers, which takes a third of a transfer's CPU time. Does nothing for a view into a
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
