// Combines the reads that one callback begins into one request to the database. Each request passes to a thread
// of the pool and back, which costs more than finding a row.

import type { KeyValueStore } from '@rockpool/storage';

export type RowSource = Pick<KeyValueStore, 'getMany'>;
type Values = Awaited<ReturnType<RowSource['getMany']>>;

export class GroupedReads implements RowSource {
  readonly #store: RowSource;
  #next: { readonly keys: Uint8Array[]; readonly values: Promise<Values> } | undefined;

  constructor(store: RowSource) {
    this.#store = store;
  }

  /** The values are those of a moment after the call, so they may include later writes. */
  async getMany(keys: readonly Uint8Array[]): Promise<Values> {
    const group = this.#next ?? this.#begin();
    const from = group.keys.length;
    for (const key of keys) group.keys.push(key);
    return (await group.values).slice(from, from + keys.length);
  }

  #begin() {
    const keys: Uint8Array[] = [];
    const values = Promise.resolve().then(() => {
      this.#next = undefined;
      return this.#store.getMany(keys);
    });
    this.#next = { keys, values };
    return this.#next;
  }
}
