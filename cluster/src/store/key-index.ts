// An in-memory index of row keys with certain prefixes, over all slots of a group. It is filled from the
// store at the first query and updated by every staged row.

import { groupOfKey, KEY_KIND } from '../format/store-key.ts';
import { hasPrefix } from './scan-slots.ts';
import { latin1Of } from './staged-rows.ts';

/** Reads the existing keys in order, in pages; rows may change meanwhile. */
export type ReadKeys = (group: number, prefix: Uint8Array) => AsyncIterable<readonly Uint8Array[]>;

export class KeyIndex {
  readonly #prefixes: readonly Uint8Array[];
  readonly #read: ReadKeys;
  readonly #groups = new Map<number, KeyList[]>();

  constructor(prefixes: readonly Uint8Array[], read: ReadKeys) {
    this.#prefixes = prefixes;
    this.#read = read;
  }

  /**
   * undefined if the prefix is not indexed. A list that is not filled yet may be replaced; ask again after
   * waiting for it.
   */
  of(group: number, prefix: Uint8Array): KeyList | undefined {
    if (!this.#prefixes.some((known) => Buffer.compare(known, prefix) === 0)) return undefined;
    const lists = this.#groups.get(group) ?? [];
    const known = lists.find((list) => Buffer.compare(list.prefix, prefix) === 0);
    if (known !== undefined) return known;
    const list = new KeyList(prefix, this.#read(group, prefix), () => this.#drop(group, list));
    this.#groups.set(group, [...lists, list]);
    return list;
  }

  /** Updates the index for a staged row. `key` is its key on side 0. */
  track(key: Uint8Array, exists: boolean): void {
    if (key[0] !== KEY_KIND.row) return;
    for (const list of this.#groups.get(groupOfKey(key)) ?? []) {
      if (hasPrefix(key, list.prefix)) list.track(latin1Of(key), exists);
    }
  }

  /** A snapshot replaces the group's rows. */
  forget(group: number): void {
    this.#groups.delete(group);
  }

  #drop(group: number, list: KeyList): void {
    const others = (this.#groups.get(group) ?? []).filter((other) => other !== list);
    this.#groups.set(group, others);
  }
}

export class KeyList {
  readonly prefix: Uint8Array;
  /** Rejects if the rows cannot be read. */
  readonly filled: Promise<void>;
  #isFilled = false;
  /** Sorted. */
  readonly #names: string[] = [];
  /** Changes that were staged while the rows are read; they are newer than what is read. */
  readonly #changes = new Map<string, boolean>();

  constructor(prefix: Uint8Array, pages: ReturnType<ReadKeys>, failed: () => void) {
    this.prefix = prefix;
    this.filled = this.#fill(pages).catch((error: unknown) => {
      failed();
      throw error;
    });
  }

  get isFilled(): boolean {
    return this.#isFilled;
  }

  track(name: string, exists: boolean): void {
    if (this.#isFilled) this.#put(name, exists);
    else this.#changes.set(name, exists);
  }

  /** The first keys, or those after the given key, which need not exist. */
  first(limit: number, after?: Uint8Array): readonly Uint8Array[] {
    const last = after && latin1Of(after);
    let from = last === undefined ? 0 : this.#positionOf(last);
    if (last !== undefined && this.#names[from] === last) from += 1;
    return this.#names.slice(from, from + limit).map((name) => Buffer.from(name, 'latin1'));
  }

  async #fill(pages: ReturnType<ReadKeys>): Promise<void> {
    for await (const keys of pages) for (const key of keys) this.#names.push(latin1Of(key));
    for (const [name, exists] of this.#changes) this.#put(name, exists);
    this.#changes.clear();
    this.#isFilled = true;
  }

  #put(name: string, exists: boolean): void {
    const position = this.#positionOf(name);
    const isKnown = this.#names[position] === name;
    if (exists && !isKnown) this.#names.splice(position, 0, name);
    else if (!exists && isKnown) this.#names.splice(position, 1);
  }

  /** The index of the first name that is not lower than this one. */
  #positionOf(name: string): number {
    let [from, to] = [0, this.#names.length];
    while (from < to) {
      const middle = (from + to) >> 1;
      if ((this.#names[middle] ?? '') < name) from = middle + 1;
      else to = middle;
    }
    return from;
  }
}
