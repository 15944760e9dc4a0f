// Unlocks a browser whose stored data is encrypted: asks for the passkey, and returns the storage for the engine.

import type { StorePort } from '@rockpool/client-core';
import type { ReactNode } from 'react';
import type { BrowserBlobs } from '../../../platform/adapters/blobs.ts';
import { setPageStorage } from '../../../platform/adapters/borrowed-computer.ts';
import type { BrowserStorage, OpenedLock } from '../../../platform/adapters/browser-storage.ts';
import { browserLockStores } from '../../../platform/adapters/lock/browser-places.ts';
import { finishLocking, type Lock, turnLockOff } from '../../../platform/adapters/lock/convert.ts';
import {
  fileFrom,
  partlyEncryptedBlobs,
  storedNames,
} from '../../../platform/adapters/lock/encrypted-blobs.ts';
import { encryptedKeys, type KeyHandles } from '../../../platform/adapters/lock/encrypted-keys.ts';
import { encryptedStore } from '../../../platform/adapters/lock/encrypted-store.ts';
import { decodeLock } from '../../../platform/adapters/lock/lock-record.ts';
import { encryptedPageStorage } from '../../../platform/adapters/lock/page-values.ts';
import { Unlock } from './unlock.tsx';

interface LockedPage {
  show(screen: ReactNode): void;
  /**
   * Deletes this site's data, and then opens the signed-out page, whose `Clear-Site-Data` header clears the rest.
   * Resolves to 'offline' if no server delivers that page.
   */
  deleteAll(): Promise<'reloading' | 'offline'>;
}

export interface UnlockedStorage {
  readonly store: StorePort;
  readonly keys: KeyHandles;
  readonly blobs: BrowserBlobs;
  readonly lock: OpenedLock;
}

export async function openLocked(
  storage: BrowserStorage,
  lockRow: Uint8Array,
  { show, deleteAll }: LockedPage,
): Promise<UnlockedStorage> {
  // With "Back", a browser may restore the unlocked page from its back/forward cache, so such a page is reloaded.
  addEventListener('pageshow', ({ persisted }) => {
    if (persisted) location.reload();
  });
  const places = await browserLockStores(storage);
  const record = decodeLock(lockRow);
  const lock = await new Promise<Lock>((resolve) => {
    const convert = async (cipher: Lock['cipher'], report: (share: number) => void) => {
      if (!record.isEnding) return finishLocking(places, cipher, report);
      // The tab was closed while the lock was being turned off.
      await turnLockOff(places, { record, cipher }, report);
      location.reload();
      await new Promise<never>(() => {});
    };
    show(<Unlock record={record} convert={convert} onOpen={resolve} deleteAll={deleteAll} />);
  });
  const { cipher } = lock;
  const { plain } = await storedNames(places.blobs);
  const blobs = partlyEncryptedBlobs(places.blobs, cipher, new Set(plain));
  const store = encryptedStore(places.locked.rows, cipher);
  setPageStorage(await encryptedPageStorage(store));
  return {
    store,
    blobs: {
      ...blobs,
      asFile: (name) => fileFrom(blobs, name),
      close: () => storage.blobs.close(),
    },
    keys: encryptedKeys(store, places.locked.keys),
    lock: {
      ...lock,
      openFiles: plain.length,
      hasExposedKeys: async () => (await places.locked.keys.names()).length > 0,
    },
  };
}
