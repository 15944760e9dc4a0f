import type { Bytes } from '@rockpool/protocol';
import type { StorePort } from '../ports.ts';

/** For more new keys, sorting all is faster than inserting each. */
const INSERTED_KEYS_MAX = 4_096;

/** Rows that end with the program. */
export class MemoryStore implements StorePort {
  readonly rows = new Map<string, Bytes>();
  #sorted: string[] = [];
  /** Keys that are not in `#sorted` yet. */
  #added: string[] = [];

  async get(key: string): Promise<Bytes | undefined> {
    return this.rows.get(key)?.slice();
  }

  async write(rows: readonly (readonly [string, Bytes | undefined])[]): Promise<void> {
    for (const [key, value] of rows) {
      if (value === undefined) {
        if (this.rows.delete(key)) [this.#sorted, this.#added] = [[], []];
        continue;
      }
      if (!this.rows.has(key)) this.#added.push(key);
      this.rows.set(key, value.slice());
    }
  }

  async list(prefix: string): Promise<readonly (readonly [string, Bytes])[]> {
    const keys = this.#keys();
    const rows: (readonly [string, Bytes])[] = [];
    for (let at = firstIndexFrom(keys, prefix); keys[at]?.startsWith(prefix); at++) {
      rows.push(this.#row(keys[at]));
    }
    return rows;
  }

  async lastOfEach(prefix: string): Promise<readonly (readonly [string, Bytes])[]> {
    const keys = this.#keys();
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

  /** All keys, sorted. Compares the sizes, because others may change `rows` directly. */
  #keys(): readonly string[] {
    const added = this.#added.splice(0);
    const isComplete = this.#sorted.length + added.length === this.rows.size;
    if (!isComplete || added.length > INSERTED_KEYS_MAX)
      this.#sorted = [...this.rows.keys()].sort();
    else for (const key of added) this.#sorted.splice(firstIndexFrom(this.#sorted, key), 0, key);
    return this.#sorted;
  }
}

/** Index of the first key that is not less than this one. */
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
