// Asks the browser not to delete this site's data when the disk runs low, because messages and keys exist only on
// people's devices. The request waits until sign-in, because some browsers show a prompt.

import type { Rockpool } from '@rockpool/client-core';
import { isInstalled, isWebKit } from './install-offer.ts';

/** Returns whether the browser agreed. */
export async function requestPersistence(
  rockpool: Pick<Rockpool, 'view' | 'subscribe'>,
  storage: Pick<StorageManager, 'persist'>,
): Promise<boolean> {
  await new Promise<void>((resolve) => {
    const stop = rockpool.subscribe(() => {
      if (rockpool.view().stage !== 'signedIn') return;
      stop();
      resolve();
    });
  });
  try {
    return await storage.persist();
  } catch {
    // The browser does not support persistent storage, and may delete the data.
    return false;
  }
}

/**
 * WebKit deletes a site's data after seven days of browser use without a visit, except for installed apps
 * (https://webkit.org/blog/10218). All browsers on iPhones and iPads use WebKit.
 */
export function deletesUnvisitedSites(): boolean {
  return isWebKit() && !isInstalled();
}
