// Runs the engine in the service worker, to send what a page has not sent. This is a separate script, so that a worker
// that only opens the page or shows a push notification does not load the engine.

import {
  createDeviceKeys,
  createRockpool,
  createWebCrypto,
  type Platform,
  type Rockpool,
} from '@rockpool/client-core';
import { browserName } from '../platform/adapters/browser-name.ts';
import { browserClock, browserRandom } from '../platform/adapters/clock.ts';
import { type Database, LOCK_ROW, openDatabase } from '../platform/adapters/database.ts';
import { browserHttp } from '../platform/adapters/http.ts';
import { browserKeyStore } from '../platform/adapters/key-store.ts';
import { linkedBlobs } from '../platform/adapters/linked-blobs.ts';
import { browserNetwork } from '../platform/adapters/network.ts';
import { browserSockets } from '../platform/adapters/sockets.ts';
import { openStoreAsOwner } from '../platform/adapters/store.ts';
import { storedOriginals } from '../platform/adapters/stored-originals.ts';
import { workerBlobs } from '../platform/adapters/worker-blobs.ts';
import { consoleLog, logged } from '../platform/log.ts';
import type { SenderResult, SenderScope } from '../platform/service-worker/build.ts';
import { changeState } from '../platform/service-worker/notifications.ts';
import { ENGINE_LOCK } from '../platform/tabs/messages.ts';

const POLL_MS = 100;

(globalThis as SenderScope).sendUnsent = async (signal) => {
  const database = await openDatabase();
  try {
    if (await database.run((open) => open.get('rows', LOCK_ROW))) return 'impossible';
    // The Web Lock is stolen, because a frozen page would never release it. That is safe: the store refuses the page's
    // writes once this worker has become its owner.
    return await navigator.locks.request(ENGINE_LOCK, { steal: true }, async () => {
      const rockpool = createRockpool(await senderPlatform(database));
      return untilSent(rockpool, signal).finally(() => rockpool.stop());
    });
  } catch (cause) {
    logged('The worker has stopped sending.')(cause);
    // An AbortError means that a page has stolen the lock back.
    const isStolen = cause instanceof DOMException && cause.name === 'AbortError';
    return isStolen || signal.aborted ? 'interrupted' : 'impossible';
  } finally {
    await database.close();
  }
};

async function untilSent(rockpool: Rockpool, signal: AbortSignal): Promise<SenderResult> {
  while (!signal.aborted) {
    const { stage } = rockpool.view();
    if (stage === 'signedOut' || stage === 'blocked') return 'impossible';
    // To decline a call from its notification, the engine needs the call's record. That may still be in the mailbox,
    // which a sleeping pool does not read.
    const calledIn = (await changeState((state) => state))?.answered?.poolId;
    if (calledIn !== undefined) rockpool.keepAwake(calledIn);
    const isSent = stage === 'signedIn' && rockpool.hasUnsent() === false;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    if (isSent && !(await decline(rockpool))) return 'sent';
  }
  return 'interrupted';
}

/** Declines a call if the person has pressed Decline in the call's notification. Returns false if there is no call to decline. */
async function decline(rockpool: Rockpool): Promise<boolean> {
  const { entryId = '', answer } = (await changeState((state) => state))?.answered ?? {};
  const pool = rockpool.view().pools.find(({ entries }) => entries.some((it) => it.id === entryId));
  if (answer !== 'decline' || pool === undefined) return false;
  await changeState((state) => state && { ...state, answered: undefined });
  return (await rockpool.declineCall(pool.id, entryId)).ok;
}

async function senderPlatform(database: Database): Promise<Platform> {
  const needsPage = (): never => {
    throw new Error('only a page can do this');
  };
  const capabilities = { usable: true, thisDevice: false, phone: false, securityKey: false };
  return {
    onlySends: true,
    poolsSleep: true,
    log: consoleLog,
    clock: browserClock,
    random: browserRandom,
    sockets: browserSockets,
    http: browserHttp,
    peers: { create: needsPage, canRelay: () => false },
    network: { ...browserNetwork, watch: () => () => {}, measure: needsPage },
    store: await openStoreAsOwner(database, browserRandom.bytes(16)),
    blobs: await linkedBlobs(workerBlobs, storedOriginals),
    keys: createDeviceKeys(crypto.subtle, browserKeyStore(database)),
    crypto: createWebCrypto(crypto.subtle),
    passkeys: {
      capabilities: async () => capabilities,
      register: needsPage,
      authenticate: needsPage,
    },
    deviceKind: 'browser',
    // File limits depend on the device kind, which a worker cannot determine. With this option, no file is downloaded
    // or deleted because of those limits.
    fetchesOnRequest: true,
    deviceName: browserName(navigator.userAgent),
    arrivalFragment: '',
    clearArrival() {},
  };
}
