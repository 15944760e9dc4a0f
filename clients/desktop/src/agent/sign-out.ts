// Signs this device out permanently, first on the servers and then by deleting its stored data.

import { createRockpool, type Platform, type StorageUse } from '@rockpool/client-core';
import { waitForViewUpTo } from './wait-for-view.ts';

const SERVER_WAIT_MS = 20_000;

/**
 * Resolves to whether the servers know that this device is signed out. The caller then deletes the device's data.
 * `check` can cancel the sign-out by throwing.
 */
export async function signOut(
  platform: Platform,
  stop: AbortSignal,
  check?: (use: StorageUse) => Promise<void>,
): Promise<boolean> {
  const rockpool = createRockpool(platform);
  const engine = { rockpool, clock: platform.clock };
  try {
    const state = await waitForViewUpTo(SERVER_WAIT_MS, engine, stop, ({ stage, server }) => {
      if (stage === 'starting') return undefined;
      if (stage !== 'signedIn' || server.isDeviceUnknown) return 'gone';
      return server.status === 'online' ? 'known' : undefined;
    });
    const storage = check && (await rockpool.storage());
    if (storage?.ok) await check?.(storage.value);
    return state === 'known' ? (await rockpool.signOut()).ok : state === 'gone';
  } finally {
    await rockpool.stop();
  }
}
