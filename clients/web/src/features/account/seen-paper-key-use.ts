// Remembers the time of the last paper key use that the person has confirmed as their own. The time is not synced
// between devices, because a thief's device could then hide the warning.

import type { Me } from '@rockpool/client-core';
import { useSyncExternalStore } from 'react';
import { pageStorage, storeIfPossible } from '../../platform/adapters/borrowed-computer.ts';

const SEEN_KEY = 'rockpool-paper-key-use-seen';

const listeners = new Set<() => void>();
/** A fallback for browsers that cannot store the time. */
let seenHereMs = 0;

const seenMs = () => Math.max(seenHereMs, Number(pageStorage().getItem(SEEN_KEY) ?? 0));

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function useSeenMs(): number {
  return useSyncExternalStore(subscribe, seenMs);
}

export function markSeen(usedMs: number): void {
  seenHereMs = usedMs;
  storeIfPossible(SEEN_KEY, String(usedMs));
  for (const listener of listeners) listener();
}

/**
 * Marks the use of the paper key that has just happened on this device as seen. The warning stays if there is any other
 * use that the person has not seen.
 */
export function markOwnUse({ paperKeyUsedMs, paperKeyUsedBeforeMs = 0 }: Me): void {
  if (paperKeyUsedMs !== undefined && paperKeyUsedBeforeMs <= seenMs()) markSeen(paperKeyUsedMs);
}
