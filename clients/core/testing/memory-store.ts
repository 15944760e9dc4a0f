// The product's stores in memory, with what only tests need.

import type { Bytes } from '@rockpool/protocol';
import { MemoryBlobs as Blobs } from '../src/base/memory/memory-blobs.ts';
import { MemoryKeys as Keys } from '../src/base/memory/memory-keys.ts';
import { MemoryStore as Store } from '../src/base/memory/memory-store.ts';

/** `copy` returns a snapshot, for tests that restore a device to an older state. */
export class MemoryStore extends Store {
  copy(): MemoryStore {
    const copy = new MemoryStore();
    for (const [key, value] of this.rows) copy.rows.set(key, value);
    return copy;
  }
}

export class MemoryKeys extends Keys {
  copy(): MemoryKeys {
    const copy = new MemoryKeys();
    for (const [name, pair] of this.pairs) copy.pairs.set(name, pair);
    return copy;
  }
}

/** The `original` of a FileSource. Without content, it is lost. */
export interface MemoryOriginal {
  content: Bytes | undefined;
}

export class MemoryBlobs extends Blobs {
  /** Free bytes that the platform reports; undefined if it reports none. */
  spaceBytes: number | undefined;
  readonly #originals = new Map<string, MemoryOriginal>();

  /** The copy has the content of linked originals as files of its own. */
  async copy(): Promise<MemoryBlobs> {
    const copy = new MemoryBlobs();
    for (const name of await this.names())
      await copy.write(name, 0, await this.read(name, 0, Number.POSITIVE_INFINITY));
    return copy;
  }

  async link(name: string, original: unknown): Promise<boolean> {
    this.#originals.set(name, original as MemoryOriginal);
    return true;
  }

  override async read(name: string, offset: number, length: number): Promise<Bytes> {
    const original = this.#originals.get(name);
    if (original === undefined) return super.read(name, offset, length);
    return new Uint8Array(original.content?.subarray(offset, offset + length) ?? []);
  }

  override async size(name: string): Promise<number | undefined> {
    const original = this.#originals.get(name);
    return original === undefined ? super.size(name) : original.content?.length;
  }

  override async remove(name: string): Promise<void> {
    if (!this.#originals.delete(name)) await super.remove(name);
  }

  override async names(): Promise<readonly string[]> {
    return [...(await super.names()), ...this.#originals.keys()];
  }

  override async freeBytes(): Promise<number | undefined> {
    return this.spaceBytes;
  }
}
