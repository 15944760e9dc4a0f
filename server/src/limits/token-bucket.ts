// Provides a synchronous rate limit for a single object, for example for the frames of one socket. rate-limits.ts has
// the limits by address and by device.

export interface BucketLimit {
  /** This many calls in a row succeed after a pause. */
  readonly burst: number;
  readonly perSecond: number;
}

export class TokenBucket {
  readonly #limit: BucketLimit;
  #remaining: number;
  #atMs = Number.NEGATIVE_INFINITY;

  constructor(limit: BucketLimit) {
    this.#limit = limit;
    this.#remaining = limit.burst;
  }

  /** Returns false if the limit is reached. */
  consume(nowMs: number): boolean {
    const { burst, perSecond } = this.#limit;
    const gained = (Math.max(0, nowMs - this.#atMs) / 1000) * perSecond;
    this.#remaining = Math.min(burst, this.#remaining + gained);
    this.#atMs = nowMs;
    if (this.#remaining < 1) return false;
    this.#remaining -= 1;
    return true;
  }
}
