// Maps a prefix of a content hash to the paths of the folder's stored files. Hashes are spread evenly over a sorted
// map, so each new file would rewrite a page. The first path of a hash therefore has its own row, and only further
// paths are in a sorted map.

import { pathSchema } from './row-schemas.ts';
import type { Rows } from './rows.ts';
import type { StoredMap } from './stored-map.ts';

const PREFIX = 'c/';
const HASH_DIGITS = 16;

export class ContentPaths {
  readonly #rows: Rows;
  readonly #twins: StoredMap<number>;

  constructor(rows: Rows, twins: StoredMap<number>) {
    this.#rows = rows;
    this.#twins = twins;
  }

  /** Yields the paths whose hash has the same prefix as `data`. The caller must compare the whole hash. */
  *of(data: string): Generator<string> {
    const key = keyOf(data);
    const first = this.#rows.getJson(key, pathSchema);
    if (first !== undefined) yield first;
    for (const it of this.#twins.keys(`${key} `)) yield it.slice(key.length + 1);
  }

  /** The caller must ensure that the path is not listed yet. */
  add(data: string, path: string): void {
    const key = keyOf(data);
    if (this.#rows.get(key) === undefined) this.#rows.putJson(key, path);
    else this.#twins.set(`${key} ${path}`, 1);
  }

  delete(data: string, path: string): void {
    const key = keyOf(data);
    if (this.#rows.getJson(key, pathSchema) === path) this.#rows.put(key, undefined);
    else this.#twins.delete(`${key} ${path}`);
  }
}

function keyOf(data: string): string {
  return PREFIX + data.slice(0, HASH_DIGITS);
}
