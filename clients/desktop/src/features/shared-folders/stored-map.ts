// Implements a sorted map in a folder's rows, as a B+ tree with one row per page. A lookup or a change reads only the
// pages on its path. The tree is needed because a folder makes its decisions synchronously, and LevelDB can read one
// row synchronously but cannot list rows that way.

import type { Schema } from '@rockpool/protocol';
import { CACHED_PAGES_MAX, PAGE_BYTES } from './limits.ts';
import { pageSchema } from './row-schemas.ts';
import type { Rows } from './rows.ts';

/** Defines how the values of a map are stored. */
export interface Codec<V, Stored> {
  readonly shape: Schema<Stored>;
  encode(value: V): Stored;
  decode(stored: Stored, key: string): V;
  /** Returns the approximate length of the value's JSON. */
  bytesOf(value: V): number;
}

/**
 * A leaf has one value per key. A branch has one child per key, and that child contains the keys from that key on. The
 * first key of a branch counts as lower than all keys.
 */
interface Page<V> {
  readonly id: number;
  keys: string[];
  values: V[];
  /** `children` is undefined in a leaf. */
  children: number[] | undefined;
}

const ROOT = 0;
/** Each half of a split branch must have two children, or long keys would make the tree grow without end. */
const SPLIT_KEYS_MIN = 4;
const CHILD_BYTES = 8;

interface MapPlace {
  readonly rows: Pick<Rows, 'getJson' | 'requireJson' | 'putJson'>;
  readonly prefix: string;
}

export class StoredMap<V, Stored = V> {
  readonly #rows: MapPlace['rows'];
  readonly #prefix: string;
  readonly #codec: Codec<V, Stored>;
  readonly #shape: ReturnType<typeof pageSchema<Stored>>;
  readonly #cached = new Map<number, Page<V>>();
  readonly #changed = new Set<Page<V>>();
  /** The highest page id is stored in the root's row. */
  #lastId = ROOT;

  constructor({ rows, prefix }: MapPlace, codec: Codec<V, Stored>) {
    this.#rows = rows;
    this.#prefix = prefix;
    this.#codec = codec;
    this.#shape = pageSchema(codec.shape);
  }

  get(key: string): V | undefined {
    const { leaf } = this.#find(key);
    const at = countUpTo(leaf.keys, key) - 1;
    return leaf.keys[at] === key ? leaf.values[at] : undefined;
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  set(key: string, value: V): void {
    const { leaf, branches } = this.#find(key);
    const at = countUpTo(leaf.keys, key);
    this.#changed.add(leaf);
    if (leaf.keys[at - 1] === key) leaf.values[at - 1] = value;
    else {
      leaf.keys.splice(at, 0, key);
      leaf.values.splice(at, 0, value);
    }
    for (let page = leaf; this.#isFull(page); ) {
      const [parent, place] = branches.pop() ?? [page, 0];
      if (parent === page) page = this.#lowerRoot(page);
      const half = page.keys.length >> 1;
      const [keys, values] = [page.keys.splice(half), page.values.splice(half)];
      const { id } = this.#create({ keys, values, children: page.children?.splice(half) });
      parent.keys.splice(place + 1, 0, keys[0] ?? '');
      parent.children?.splice(place + 1, 0, id);
      this.#changed.add(parent);
      page = parent;
    }
  }

  /** A page is deleted when it becomes empty. Pages are never merged. */
  delete(key: string): void {
    const { leaf, branches } = this.#find(key);
    let [page, at] = [leaf, countUpTo(leaf.keys, key) - 1];
    if (leaf.keys[at] !== key) return;
    for (;;) {
      for (const list of [page.keys, page.values, page.children]) list?.splice(at, 1);
      this.#changed.add(page);
      if (page.keys.length > 0) return;
      page.children = undefined;
      const parent = branches.pop();
      if (parent === undefined) return;
      [page, at] = parent;
    }
  }

  /** Yields the entries whose key has this prefix, in ascending order. A change during the iteration may be missed. */
  *entries(prefix = ''): Generator<readonly [string, V]> {
    for (let from: string | undefined = prefix; from?.startsWith(prefix); ) {
      const { leaf, branches } = this.#find(from);
      const after = countUpTo(leaf.keys, from);
      const start: number = leaf.keys[after - 1] === from ? after - 1 : after;
      let end = start;
      while (leaf.keys[end]?.startsWith(prefix)) end++;
      const [keys, values] = [leaf.keys.slice(start, end), leaf.values.slice(start, end)];
      from = branches.map(([page, at]) => page.keys[at + 1]).findLast((it) => it !== undefined);
      for (const [at, key] of keys.entries()) yield [key, values[at] as V];
    }
  }

  keys(prefix = ''): IteratorObject<string> {
    return this.entries(prefix).map(([key]) => key);
  }

  /** Passes the changed pages to `Rows`, which writes them with the next save. */
  flush(): void {
    for (const { id, keys, values, children } of this.#changed) {
      const row = {
        keys,
        ...(children ? { children } : { values: values.map(this.#codec.encode) }),
        ...(id === ROOT && { lastId: this.#lastId }),
      };
      this.#rows.putJson(this.#prefix + id, keys.length > 0 || id === ROOT ? row : undefined);
    }
    this.#changed.clear();
  }

  dropCache(): void {
    this.flush();
    this.#cached.clear();
  }

  /**
   * Returns the leaf for the key, and the branches above the leaf. Each branch comes with the index of the child that
   * was followed.
   */
  #find(key: string) {
    // Pages are evicted from the cache only here, because at this point no operation has a reference to a page.
    if (this.#cached.size > CACHED_PAGES_MAX) this.dropCache();
    const branches: [Page<V>, number][] = [];
    let page = this.#page(ROOT);
    while (page.children !== undefined) {
      const at = countUpTo(page.keys, key, 1) - 1;
      branches.push([page, at]);
      page = this.#page(page.children[at] ?? Number.NaN);
    }
    return { leaf: page, branches };
  }

  #page(id: number): Page<V> {
    const cached = this.#cached.get(id);
    if (cached !== undefined) return cached;
    const row = this.#rows[id === ROOT ? 'getJson' : 'requireJson'](this.#prefix + id, this.#shape);
    const { keys = [], values = [], children, lastId } = row ?? {};
    this.#lastId = lastId ?? this.#lastId;
    const decoded = values.map((it, at) => this.#codec.decode(it, keys[at] ?? ''));
    const page = { id, keys: keys as string[], values: decoded, children: children?.slice() };
    this.#cached.set(id, page);
    return page;
  }

  #isFull({ keys, values, children }: Page<V>): boolean {
    let bytes = CHILD_BYTES * (children?.length ?? 0);
    for (const key of keys) bytes += key.length;
    for (const value of values) bytes += this.#codec.bytesOf(value);
    return keys.length >= SPLIT_KEYS_MIN && bytes > PAGE_BYTES;
  }

  /** Moves the root's content to a new page, which becomes the root's only child. */
  #lowerRoot(root: Page<V>): Page<V> {
    const child = this.#create(root);
    Object.assign(root, { keys: [''], values: [], children: [child.id] });
    return child;
  }

  #create({ keys, values, children }: Omit<Page<V>, 'id'>): Page<V> {
    const page = { id: ++this.#lastId, keys, values, children };
    this.#cached.set(page.id, page);
    this.#changed.add(page).add(this.#page(ROOT));
    return page;
  }
}

/** Returns how many of the sorted keys are at most `key`. The first `least` keys always count. */
function countUpTo(keys: readonly string[], key: string, least = 0): number {
  let [low, high] = [least, keys.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((keys[middle] as string) <= key) low = middle + 1;
    else high = middle;
  }
  return low;
}
