// Limits how often one person can make a device ring. The service worker applies the same limit to pushes.

import { RINGS_MAX, RINGS_PERIOD_MS } from './limits.ts';

/** Returns the ring times that still count towards the limit. */
export function recentRings(timesMs: readonly number[], nowMs: number): number[] {
  return timesMs.filter((ms) => Math.abs(nowMs - ms) < RINGS_PERIOD_MS);
}

/**
 * [RING-3] Adds `nowMs` to the times at which a person's calls have rung. Returns undefined if the limit is reached and
 * the call must stay silent.
 */
export function withRing(timesMs: readonly number[], nowMs: number): number[] | undefined {
  const recent = recentRings(timesMs, nowMs);
  return recent.length < RINGS_MAX ? [...recent, nowMs] : undefined;
}
