// Implements the store port in memory.

import type { Bytes } from '@rockpool/protocol';
import type { StorePort } from '../ports.ts';

export class MemoryStore implements StorePort {
  readonly rows = new Map<string, Bytes>();
  /**
   * Groups the keys by their prefix up to the first slash, so that writing one kind of row does not slow down listing
   * another kind.
   */
  readonly #keysByKind = new Map<string, { readonly keys: string[]; isSorted: boolean }>();
  /** Counts the keys in `#keysByKind`, or is -1 if that index is out of date. */
  #indexedKeyCount = 0;

  async get(key: string): Promise<Bytes | undefined> {
    return this.getSync(key);
  }

  getSync(key: string): Bytes | undefined {
    return this.rows.get(key)?.slice();
  }

  async write(rows: readonly (readonly [string, Bytes | undefined])[]): Promise<void> {
    for (const [key, value] of rows) {
      if (value === undefined) {
        if (this.rows.delete(key)) this.#indexedKeyCount = -1;
        continue;
      }
      if (this.#indexedKeyCount !== this.rows.size) this.#indexedKeyCount = -1;
      else if (!this.rows.has(key)) this.#addKey(key);
      this.rows.set(key, value.slice());
    }
  }

  async list(prefix: string): Promise<readonly (readonly [string, Bytes])[]> {
    const keys = this.#keys(prefix);
    const rows: (readonly [string, Bytes])[] = [];
    for (let at = firstIndexFrom(keys, prefix); keys[at]?.startsWith(prefix); at++) {
      rows.push(this.#row(keys[at]));
    }
    return rows;
  }

  async lastOfEach(prefix: string): Promise<readonly (readonly [string, Bytes])[]> {
    const keys = this.#keys(prefix);
    const rows: (readonly [string, Bytes])[] = [];
    let at = firstIndexFrom(keys, `${prefix}\uffff`) - 1;
    for (let key = keys[at]; key?.startsWith(prefix); key = keys[at]) {
      rows.push(this.#row(key));
      const folder = key.slice(0, key.lastIndexOf('/') + 1);
      at = Math.min(at, firstIndexFrom(keys, folder)) - 1;
    }
    return rows.reverse();
  }

  #row(key = ''): readonly [string, Bytes] {
    return [key, this.rows.get(key)?.slice() ?? new Uint8Array(0)];
  }

  #addKey(key: string): void {
    const kind = this.#keysByKind.get(kindOf(key)) ?? { keys: [], isSorted: false };
    this.#keysByKind.set(kindOf(key), kind);
    kind.keys.push(key);
    kind.isSorted = false;
    this.#indexedKeyCount++;
  }

  /**
   * Returns a sorted superset of the keys that start with `prefix`. Rebuilds `#keysByKind` if it has a different number
   * of keys than `rows`, because other code may change `rows` directly.
   */
  #keys(prefix: string): readonly string[] {
    if (!prefix.includes('/')) return [...this.rows.keys()].sort();
    if (this.#indexedKeyCount !== this.rows.size) {
      this.#keysByKind.clear();
      this.#indexedKeyCount = 0;
      for (const key of this.rows.keys()) this.#addKey(key);
    }
    const kind = this.#keysByKind.get(kindOf(prefix));
    if (kind === undefined) return [];
    if (!kind.isSorted) kind.keys.sort();
    kind.isSorted = true;
    return kind.keys;
  }
}

function kindOf(key: string): string {
  return key.slice(0, key.indexOf('/') + 1);
}

/** Returns the index of the first key that is not less than `key`. */
function firstIndexFrom(sorted: readonly string[], key: string): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] ?? '') < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
