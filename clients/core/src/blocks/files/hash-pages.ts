// Caches the pages of hash trees. Pages that are in use, were recently used or have unsaved changes stay in memory;
// other pages are read from the store. Memory use therefore does not depend on file sizes.

import type { Bytes } from '@rockpool/protocol';
import type { StorePort } from '../../base/ports.ts';
import { HASH_PAGES_CACHED } from '../limits.ts';
import { HashPage } from './hash-page.ts';

interface CachedPage {
  readonly reading: Promise<HashPage>;
  page: HashPage | undefined;
  users: number;
}

export class HashPages {
  readonly #store: StorePort;
  /** The map's keys are row keys, the least recently used first. */
  readonly #cached = new Map<string, CachedPage>();

  constructor(store: StorePort) {
    this.#store = store;
  }

  /** Calls `run` with the page, which is empty if the store has none. */
  async use<T>(key: string, leaves: number, run: (page: HashPage) => T): Promise<T> {
    const cached = this.#cached.get(key) ?? this.#read(key, leaves);
    this.#cached.delete(key);
    this.#cached.set(key, cached);
    cached.users++;
    try {
      cached.page = await cached.reading;
      return run(cached.page);
    } catch (cause) {
      this.#cached.delete(key);
      throw cause;
    } finally {
      cached.users--;
      this.#evict();
    }
  }

  /** Returns the pages with unsaved changes whose keys start with `prefix`. */
  changed(prefix: string): readonly (readonly [key: string, page: HashPage])[] {
    const changed: (readonly [string, HashPage])[] = [];
    for (const [key, { page }] of this.#cached) {
      if (page?.changed === true && key.startsWith(prefix)) changed.push([key, page]);
    }
    return changed;
  }

  forget(prefix: string): void {
    for (const key of this.#cached.keys()) if (key.startsWith(prefix)) this.#cached.delete(key);
  }

  #read(key: string, leaves: number): CachedPage {
    const stored: Promise<Bytes | undefined> = this.#store.get(key);
    const reading = stored.then((nodes) => new HashPage(leaves, nodes));
    return { reading, page: undefined, users: 0 };
  }

  #evict(): void {
    for (const [key, { page, users }] of this.#cached) {
      if (this.#cached.size <= HASH_PAGES_CACHED) return;
      if (users === 0 && page?.changed !== true) this.#cached.delete(key);
    }
  }
}
