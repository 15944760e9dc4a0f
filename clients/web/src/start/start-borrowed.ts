// Starts the engine of a borrowed computer. Everything ends with the page, so whatever ends the sign-in reloads it.

import {
  createDeviceKeys,
  createRockpool,
  MemoryKeys,
  MemoryStore,
  type Platform,
} from '@rockpool/client-core';
import { borrowedBlobs } from '../platform/adapters/borrowed-blobs.ts';
import { linkedBlobs } from '../platform/adapters/linked-blobs.ts';
import type { AppServices } from '../platform/services.ts';

export async function startBorrowed(
  page: Omit<Platform, 'store' | 'blobs' | 'keys'>,
): Promise<AppServices> {
  const blobs = await linkedBlobs(borrowedBlobs());
  const rockpool = createRockpool({
    ...page,
    store: new MemoryStore(),
    blobs,
    keys: createDeviceKeys(crypto.subtle, new MemoryKeys()),
  });
  rockpool.subscribe(() => {
    const { signInEndedMs, server } = rockpool.view();
    if (signInEndedMs !== undefined || server.isDeviceUnknown) location.reload();
  });
  // Browsers may keep a page that was left, and show it again with "Back".
  addEventListener('pageshow', ({ persisted }) => {
    if (persisted) location.reload();
  });
  const startAnew = async () => {
    await rockpool.stop();
    location.reload();
    return 'reloading' as const;
  };
  const alone = { runsEngine: true, seenPools: () => [] };
  return { rockpool, blobs, startAnew, ...alone, isBorrowed: true, isStartedAnew: false };
}
