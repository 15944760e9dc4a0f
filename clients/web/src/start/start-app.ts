// Creates the engine with the browser's adapters. This file is the composition root.

import {
  createDeviceKeys,
  createRockpool,
  createWebCrypto,
  type Platform,
  type Rockpool,
} from '@rockpool/client-core';
import type { ReactNode } from 'react';
import { watchBattery } from '../platform/adapters/battery.ts';
import { type BrowserBlobs, browserBlobs } from '../platform/adapters/blobs.ts';
import { browserName } from '../platform/adapters/browser-name.ts';
import type { BrowserStorage, OpenedLock } from '../platform/adapters/browser-storage.ts';
import { browserClock, browserRandom } from '../platform/adapters/clock.ts';
import { LOCK_ROW, openDatabase } from '../platform/adapters/database.ts';
import { deleteSiteData, openClearedPage } from '../platform/adapters/delete-site-data.ts';
import { browserHttp } from '../platform/adapters/http.ts';
import { isPhone } from '../platform/adapters/is-phone.ts';
import { browserKeyStore } from '../platform/adapters/key-store.ts';
import { linkedBlobs } from '../platform/adapters/linked-blobs.ts';
import { browserNetwork } from '../platform/adapters/network.ts';
import { endNotifications } from '../platform/adapters/notifications.ts';
import { browserPasskeys } from '../platform/adapters/passkeys.ts';
import { browserPeers } from '../platform/adapters/peer-connections.ts';
import {
  deletesUnvisitedSites,
  requestPersistence,
} from '../platform/adapters/persistent-storage.ts';
import { fillReserve, isFull, releaseReserveWhenFull } from '../platform/adapters/reserve.ts';
import { browserSockets } from '../platform/adapters/sockets.ts';
import type { StorageWarnings } from '../platform/adapters/storage-warnings.ts';
import { openFullStore, openStoreAsOwner } from '../platform/adapters/store.ts';
import { forgetOriginals, storedOriginals } from '../platform/adapters/stored-originals.ts';
import { answerWorker, pageVisibility, watchUnsent } from '../platform/adapters/unsent.ts';
import { firstPoolId, screenOf } from '../platform/first-screen.ts';
import { consoleLog, logged } from '../platform/log.ts';
import { isSecretLink } from '../platform/place/place.ts';
import { isTouchScreen } from '../ui/touch.ts';

/** An engine that keeps its data in this browser. */
export interface StoredEngine {
  readonly rockpool: Rockpool;
  readonly blobs: BrowserBlobs;
  readonly storage: BrowserStorage;
  readonly lock: OpenedLock | undefined;
  stop(): Promise<void>;
  /** Deletes everything that the browser stores for this site. The engine must already have stopped. */
  deleteAll(isAccountClosed?: boolean): Promise<'reloading' | 'offline'>;
}

/** If this browser's data is locked, first calls `show` with the screen that asks for the passkey. */
export async function startStored(
  storageWarnings: StorageWarnings,
  show: (screen: ReactNode) => void,
): Promise<StoredEngine> {
  const blobs = browserBlobs();
  const retryWhenFull = releaseReserveWhenFull(blobs, () => storageWarnings.show('full'));
  const database = await retryWhenFull(openDatabase);
  const owner = crypto.getRandomValues(new Uint8Array(16));
  const store = await retryWhenFull(() => openStoreAsOwner(database, owner)).catch(
    async (cause) => {
      const full = isFull(cause) ? await openFullStore(database, owner) : undefined;
      if (full === undefined) throw cause;
      return full;
    },
  );
  const deleteAll = async (isAccountClosed = false) => {
    blobs.close();
    await database.close();
    await deleteSiteData();
    await endNotifications().catch(logged('Notifications were not ended.'));
    return openClearedPage(isAccountClosed);
  };
  const storage = { database, store, blobs };
  const lockRow = await store.get(LOCK_ROW);
  const unlocked =
    lockRow &&
    (await import('../features/account/lock/open-locked.tsx').then(({ openLocked }) =>
      openLocked(storage, lockRow, { show, deleteAll }),
    ));
  const engine = unlocked ?? { store, blobs, keys: browserKeyStore(database) };
  if (unlocked) await forgetOriginals();
  const files = await linkedBlobs(engine.blobs, unlocked ? undefined : storedOriginals);
  const rockpool = createRockpool({
    ...pagePlatform(),
    firstScreen: { poolId: firstPoolId(), ...(!unlocked && { screenOf }) },
    store: { ...engine.store, write: (rows) => retryWhenFull(() => engine.store.write(rows)) },
    blobs: files,
    keys: createDeviceKeys(crypto.subtle, engine.keys, { exportable: unlocked !== undefined }),
  });
  void requestPersistence(rockpool, navigator.storage).then(async (kept) => {
    if (!kept && deletesUnvisitedSites()) storageWarnings.show('forgetful');
    if (!(await fillReserve(blobs))) storageWarnings.show('full');
  });
  const ends = [answerWorker(rockpool)];
  if (isTouchScreen()) ends.push(watchUnsent(rockpool, unlocked !== undefined));
  const stop = () => {
    for (const end of ends) end();
    // `blobs.close` ends the file worker, because other tabs cannot open the worker's files while it runs.
    return rockpool.stop().finally(() => blobs.close());
  };
  return { rockpool, blobs: files, storage, lock: unlocked?.lock, stop, deleteAll };
}

export function pagePlatform(): Omit<Platform, 'store' | 'blobs' | 'keys'> {
  return {
    poolsSleep: true,
    log: consoleLog,
    clock: browserClock,
    random: browserRandom,
    sockets: browserSockets,
    http: browserHttp,
    peers: browserPeers,
    network: { ...browserNetwork, isBatteryLow: watchBattery(navigator) },
    ...(isTouchScreen() && { visibility: pageVisibility }),
    crypto: createWebCrypto(crypto.subtle),
    passkeys: browserPasskeys,
    deviceKind: isPhone() ? 'phone' : 'browser',
    deviceName: browserName(navigator.userAgent),
    arrivalFragment: isSecretLink(location.hash) ? location.hash.slice(1) : '',
    clearArrival() {
      if (isSecretLink(location.hash)) history.replaceState(history.state, '', location.pathname);
    },
  };
}
