// Implements the blob port in memory.

import type { Bytes } from '@rockpool/protocol';
import type { BlobPort } from '../ports.ts';

/** A write beyond `bytesMax` fails as it would on a full disk. */
export class MemoryBlobs implements BlobPort {
  readonly #blobs = new Map<string, { buffer: Bytes; length: number }>();
  /** This limit applies to all files together. */
  bytesMax = Number.POSITIVE_INFINITY;

  async write(name: string, offset: number, data: Bytes): Promise<void> {
    const end = offset + data.length;
    const blob = this.#blobs.get(name) ?? { buffer: new Uint8Array(0), length: 0 };
    const others = [...this.#blobs.values()].reduce(
      (sum, { length }) => sum + length,
      -blob.length,
    );
    if (others + end > this.bytesMax) {
      throw Object.assign(new Error('the storage is full'), { name: 'QuotaExceededError' });
    }
    this.#blobs.set(name, blob);
    if (blob.buffer.length < end) {
      const longer = new Uint8Array(Math.max(end, blob.buffer.length * 2));
      longer.set(blob.buffer);
      blob.buffer = longer;
    }
    blob.buffer.set(data, offset);
    blob.length = Math.max(blob.length, end);
  }

  async read(name: string, offset: number, length: number): Promise<Bytes> {
    const blob = this.#blobs.get(name);
    return blob === undefined
      ? new Uint8Array(0)
      : blob.buffer.slice(offset, Math.min(blob.length, offset + length));
  }

  async freeBytes(): Promise<number | undefined> {
    return undefined;
  }

  async flush(_name: string): Promise<void> {}

  async size(name: string): Promise<number | undefined> {
    return this.#blobs.get(name)?.length;
  }

  async remove(name: string): Promise<void> {
    this.#blobs.delete(name);
  }

  async names(): Promise<readonly string[]> {
    return [...this.#blobs.keys()];
  }
}
