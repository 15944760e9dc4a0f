// Stores the handles of originals: large files that are read from the person's disk instead of being copied. Only
// IndexedDB can store handles, and they cannot be encrypted, so none are stored while the passkey lock is on.

import { deleteDB, type IDBPDatabase } from 'idb';
import { openIndexedDb } from '../indexed-db.ts';
import { logged } from '../log.ts';
import type { StoredOriginal, StoredOriginals } from './linked-blobs.ts';

const DATABASE = 'rockpool-originals';
const HANDLES = 'handles';

interface Permissions {
  queryPermission?(): Promise<PermissionState>;
  requestPermission?(): Promise<PermissionState>;
}

async function withDatabase<T>(work: (database: IDBPDatabase) => Promise<T>): Promise<T> {
  const database = await openIndexedDb(DATABASE, {
    upgrade: (made) => void made.createObjectStore(HANDLES),
  });
  return work(database).finally(() => database.close());
}

export const storedOriginals: StoredOriginals = {
  async all() {
    const read = async (database: IDBPDatabase) => {
      const { store } = database.transaction(HANDLES);
      const [names, values] = await Promise.all([store.getAllKeys(), store.getAll()]);
      return new Map<string, StoredOriginal>(names.map((name, at) => [String(name), values[at]]));
    };
    // Browsers without `showOpenFilePicker` give no file handles. The page must start even if the stored handles cannot
    // be read.
    const mayHaveSome = 'showOpenFilePicker' in self || 'ServiceWorkerGlobalScope' in self;
    return mayHaveSome ? withDatabase(read).catch(() => new Map()) : new Map();
  },
  async put(name, original) {
    await withDatabase((database) => database.put(HANDLES, original, name));
  },
  remove: (name) => withDatabase((database) => database.delete(HANDLES, name)),
};

export function forgetOriginals(): Promise<void> {
  return deleteDB(DATABASE);
}

/**
 * Returns a function that asks for permission to read the originals whose file size is `size`, or undefined if none
 * needs permission. Call that function from a click handler.
 */
export async function readPermissionPrompt(size: number) {
  const asked: Permissions[] = [];
  for (const original of (await storedOriginals.all()).values()) {
    const handle = original.handle as Permissions;
    if (original.size === size && (await handle.queryPermission?.()) === 'prompt')
      asked.push(handle);
  }
  if (asked.length === 0) return undefined;
  return async () => {
    for (const handle of asked)
      await handle
        .requestPermission?.()
        .catch(logged('The browser did not ask for access to an original.'));
  };
}
