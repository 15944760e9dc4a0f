// Remembers up to which time the uses of the paper key were the person's own. The time is not synced, because a thief's
// device could write anything that devices share.

import type { Me } from '@rockpool/client-core';
import { useSyncExternalStore } from 'react';
import { keepIfPossible, pageStorage } from '../../platform/adapters/borrowed-computer.ts';

const SEEN_KEY = 'rockpool-paper-key-use-seen';

const listeners = new Set<() => void>();
/** This copy in memory serves browsers that cannot store the time. */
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
  keepIfPossible(SEEN_KEY, String(usedMs));
  for (const listener of listeners) listener();
}

/**
 * Marks the use of the paper key that has just happened on this device as seen. The warning stays if there is any other
 * use that the person has not seen.
 */
export function markOwnUse({ paperKeyUsedMs, paperKeyUsedBeforeMs = 0 }: Me): void {
  if (paperKeyUsedMs !== undefined && paperKeyUsedBeforeMs <= seenMs()) markSeen(paperKeyUsedMs);
}
