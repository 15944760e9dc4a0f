import type { PushedCall } from '@rockpool/protocol/push';

/** [RING-4] A push service keeps a push for a day, so the call may be over when it comes. */
export function callNow({ state, until }: PushedCall, nowMs: number, clockAheadMs = 0) {
  return state === 'ringing' && nowMs - clockAheadMs >= until ? 'missed' : state;
}
