// Computes exponential backoff with jitter. Half of each delay is fixed and half is random, so that the clients of a
// stopped node do not all reconnect at once.

import type { Random } from './ports.ts';

export interface BackoffRange {
  readonly firstMs: number;
  readonly maxMs: number;
}

export function backoffMs(range: BackoffRange, attempt: number, random: Random): number {
  const full = Math.min(range.maxMs, range.firstMs * 2 ** Math.min(attempt, 20));
  return Math.round(full / 2 + (full / 2) * fraction(random));
}

/** Returns a uniform random number in [0, 1). */
export function fraction(random: Random): number {
  const [a = 0, b = 0] = random.bytes(2);
  return (a * 256 + b) / 65_536;
}
