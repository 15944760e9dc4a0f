// Starts the engine on a borrowed computer. No data outlives the page, so the page is reloaded whenever the sign-in
// ends.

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
  // Browsers may keep a page in the back/forward cache and show it again on "Back", so a restored page is reloaded.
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
