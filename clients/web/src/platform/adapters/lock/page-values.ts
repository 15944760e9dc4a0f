// Stores the drafts and small settings of a locked browser in one encrypted row instead of localStorage.

import type { StorePort } from '@rockpool/client-core';
import { logged } from '../../log.ts';
import type { PageStorage } from '../borrowed-computer.ts';

const KEY = 'PAGE';

export type PageValues = Readonly<Record<string, string>>;

export async function readPageValues(store: StorePort): Promise<PageValues> {
  const row = await store.get(KEY);
  return row === undefined ? {} : JSON.parse(new TextDecoder().decode(row));
}

export async function storePageValues(store: StorePort, values: PageValues): Promise<void> {
  await store.write([[KEY, new TextEncoder().encode(JSON.stringify(values))]]);
}

export async function encryptedPageStorage(store: StorePort): Promise<PageStorage> {
  const values = new Map(Object.entries(await readPageValues(store)));
  const save = () => {
    // If the write fails, a draft is lost at the next reload, as with a full localStorage.
    storePageValues(store, Object.fromEntries(values)).catch(
      logged('The drafts and settings were not stored.'),
    );
  };
  return {
    keys: () => values.keys(),
    getItem: (key) => values.get(key) ?? null,
    setItem(key, value) {
      values.set(key, value);
      save();
    },
    removeItem(key) {
      if (values.delete(key)) save();
    },
  };
}
