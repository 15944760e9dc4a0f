// Checks that the browser has the required features. This runs before they are used, because their own errors
// would not help a person.

import type { Capabilities } from '@rockpool/client-core';
import english from '../../../messages/en/adapters.json' with { type: 'json' };
import { texts } from '../language/texts.ts';

const t = texts('adapters', english);

/** The first missing feature, with what to do; undefined if all are available. */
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
    // Each of these throws if the browser blocks site data.
    await navigator.locks.query();
    return window.indexedDB !== undefined;
  } catch {
    return false;
  }
}
