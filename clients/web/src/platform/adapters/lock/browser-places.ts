// Collects the stores of this browser that are encrypted or decrypted when the passkey lock is turned on or off.

import type { BlobPort } from '@rockpool/client-core';
import { LANGUAGE_CHOICE } from '../../language/choice.ts';
import type { BrowserStorage } from '../browser-storage.ts';
import { type Database, LOCKED_DATABASE, openDatabase } from '../database.ts';
import { erasableStorage } from '../erasable-storage.ts';
import { browserKeyStore } from '../key-store.ts';
import { openStoreAsOwner } from '../store.ts';
import type { LockStores, RowsAndKeys } from './convert.ts';
import type { Blobs } from './encrypted-blobs.ts';

const OWNER_BYTES = 16;

export async function browserLockStores({
  database,
  store,
  blobs,
}: BrowserStorage): Promise<LockStores> {
  const locked = await openDatabase(LOCKED_DATABASE);
  const owner = crypto.getRandomValues(new Uint8Array(OWNER_BYTES));
  return {
    open: { rows: store, keys: listedKeys(database) },
    locked: { rows: await openStoreAsOwner(locked, owner), keys: listedKeys(locked) },
    blobs: withNames(blobs),
    page: {
      read: pageValues,
      write(values) {
        for (const [key, value] of Object.entries(values)) erasableStorage.setItem(key, value);
      },
      clear() {
        for (const key of Object.keys(pageValues())) erasableStorage.removeItem(key);
      },
    },
  };
}

function pageValues(): Record<string, string> {
  const keys = erasableStorage.keys().filter((key) => key !== LANGUAGE_CHOICE);
  return Object.fromEntries(keys.map((key) => [key, erasableStorage.getItem(key) ?? '']));
}

function listedKeys(database: Database): RowsAndKeys['keys'] {
  return {
    ...browserKeyStore(database),
    names: () => database.run((open) => open.getAllKeys('keys')),
  };
}

function withNames(blobs: BlobPort): Blobs {
  return { ...blobs, names: async () => (await blobs.names?.()) ?? [] };
}
