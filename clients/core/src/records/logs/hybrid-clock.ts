// Implements a hybrid logical clock: the wall time, plus a counter where the wall time has not advanced, and always
// later than every record seen. So a record sorts after the records that its author had read.

import { LOGICAL_COUNTER_MAX, RECORD_FUTURE_MAX_MS } from '@rockpool/protocol';

export interface HybridTime {
  readonly ms: number;
  readonly counter: number;
}

export function tickClock(last: HybridTime, nowMs: number): HybridTime {
  if (nowMs > last.ms) return { ms: nowMs, counter: 0 };
  return last.counter < LOGICAL_COUNTER_MAX
    ? { ms: last.ms, counter: last.counter + 1 }
    : { ms: last.ms + 1, counter: 0 };
}

export function laterTime(a: HybridTime, b: HybridTime): HybridTime {
  return b.ms > a.ms || (b.ms === a.ms && b.counter > a.counter) ? b : a;
}

/** The clock of one pool, which both logs of this device share. */
export class HybridClock {
  #last: HybridTime = { ms: 0, counter: 0 };

  /** Returns the time for the next record. */
  tick(nowMs: number): HybridTime {
    this.#last = tickClock(this.#last, nowMs);
    return this.#last;
  }

  /** Ensures that all future records get a time later than this time. */
  advance(time: HybridTime): void {
    this.#last = laterTime(this.#last, time);
  }

  /**
   * Must be called once a wrong device clock has been corrected, because new records may then need earlier times than
   * the previous records.
   */
  reset(): void {
    this.#last = { ms: 0, counter: 0 };
  }
}

/** Returns true if a record's time is so far in the future that it was written with a wrong clock. */
export function isFarAhead({ ms }: Pick<HybridTime, 'ms'>, nowMs: number): boolean {
  return ms > nowMs + RECORD_FUTURE_MAX_MS;
}
