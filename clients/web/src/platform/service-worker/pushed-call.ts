// Decides whether a call that arrives by push may ring.

import { recentRings, withRing } from '@rockpool/client-core/ring-count';
import type { PushedCall } from '@rockpool/protocol/push';

/** The times at which pushes have rung, by pool and caller. */
export type PushedRings = Readonly<Record<string, readonly number[]>>;

/**
 * [RING-4] Returns the call's current state. A push service keeps a push for a day, so the call may be over when the
 * push arrives.
 */
export function currentCallState({ state, until }: PushedCall, nowMs: number, clockAheadMs = 0) {
  return state === 'ringing' && nowMs - clockAheadMs >= until ? 'missed' : state;
}

/**
 * [RING-4] Returns `rings` with this call added. Returns undefined if the caller has rung too often, in which case the
 * call must stay silent.
 */
export function withPushedRing(rings: PushedRings, caller: string, nowMs: number) {
  const timesMs = withRing(rings[caller] ?? [], nowMs);
  const recent = Object.entries(rings).filter(([, all]) => recentRings(all, nowMs).length > 0);
  return timesMs && { ...Object.fromEntries(recent), [caller]: timesMs };
}
