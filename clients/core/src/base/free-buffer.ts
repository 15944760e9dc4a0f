import type { Bytes } from '@rockpool/protocol';

/**
 * Frees the memory of bytes that nobody uses any more; they are empty afterwards. Otherwise V8 collects the whole heap after
 * every few dozen MiB of dropped buffers, which takes a third of the CPU time of a transfer. Does nothing for a part of a larger
 * buffer, or where the platform cannot detach buffers.
 */
export function freeBuffer({ buffer, length }: Bytes): void {
  if (length !== buffer.byteLength) return;
  try {
    (buffer as { transfer?(length: number): unknown }).transfer?.(0);
  } catch {
    // The buffer belongs to the platform.
  }
}
