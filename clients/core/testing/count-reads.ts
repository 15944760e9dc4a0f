// Counts the records that an engine reads from its store.

import type { MemoryStore } from '../src/base/memory/memory-store.ts';

/** The count begins with this call, and covers first and second logs. */
export function countReads(store: MemoryStore): { readonly count: number } {
  const reads = { count: 0 };
  const [get, list] = [store.get.bind(store), store.list.bind(store)];
  store.get = (key) => {
    if (key.startsWith('record')) reads.count++;
    return get(key);
  };
  store.list = async (prefix) => {
    const rows = await list(prefix);
    if (prefix.startsWith('record')) reads.count += rows.length;
    return rows;
  };
  return reads;
}
