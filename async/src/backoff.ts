// Computes exponential backoff, with and without jitter.

export interface BackoffRange {
  readonly firstMs: number;
  readonly maxMs: number;
}

interface Random {
  bytes(length: number): Uint8Array;
}

/** Returns the delay without jitter. The first attempt has the number 0. */
export function exponentialMs(range: BackoffRange, attempt: number): number {
  return Math.min(range.maxMs, range.firstMs * 2 ** Math.min(attempt, 20));
}

/**
 * Half of the delay is fixed and half is random, so that the clients of a stopped node do not all reconnect at once.
 * Code that runs in simulations passes `random`, so that a seed repeats its delays.
 */
export function backoffMs(range: BackoffRange, attempt: number, random?: Random): number {
  const halfMs = exponentialMs(range, attempt) / 2;
  return Math.round(halfMs + halfMs * (random ? fraction(random) : Math.random()));
}

/** Returns a uniform random number in [0, 1). */
export function fraction(random: Random): number {
  const [a = 0, b = 0] = random.bytes(2);
  return (a * 256 + b) / 65_536;
}
