// Checks that the browser has the required features. The check runs before the features are used, because the browser's
// own errors would not help a person.

import type { Capabilities } from '@rockpool/client-core';
import english from '../../../messages/en/adapters.json' with { type: 'json' };
import { texts } from '../language/texts.ts';

const t = texts('adapters', english);

/** Returns the first missing feature with a remedy, or undefined if all features are available. */
export async function findMissingFeature(): Promise<Capabilities['blockedBy']> {
  if (!window.isSecureContext) {
    return {
      reason: t('insecure.reason'),
      remedy: t('insecure.remedy'),
    };
  }
  if (typeof RTCPeerConnection === 'undefined') {
    return {
      reason: t('noWebRtc.reason'),
      remedy: t('noWebRtc.remedy'),
    };
  }
  if (!(await storageWorks())) {
    return {
      reason: t('noStorage.reason'),
      remedy: t('noStorage.remedy'),
    };
  }
  return undefined;
}

async function storageWorks(): Promise<boolean> {
  try {
    await navigator.storage.getDirectory();
    // `getDirectory`, `locks.query` and reading `indexedDB` all throw if the browser blocks site data.
    await navigator.locks.query();
    return window.indexedDB !== undefined;
  } catch {
    return false;
  }
}
