// Provides the time for the replication of mailboxes. The clock is injected, so that a simulation can pause one machine
// and skip waiting times.

export interface Clock {
  /** Returns a monotonic time. */
  nowMs(): number;
  dateMs(): number;
  /** Returns a function that cancels the timer. */
  after(ms: number, run: () => void): () => void;
}

export const SYSTEM_CLOCK: Clock = {
  nowMs: () => performance.now(),
  dateMs: () => Date.now(),
  after(ms, run) {
    const timer = setTimeout(run, ms).unref();
    return () => clearTimeout(timer);
  },
};

/** Works like a condition variable: a waiter that is woken must check its condition again. */
export class Waiters {
  readonly #clock: Clock;
  readonly #waiting = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async wait(maxMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const cancel = this.#clock.after(maxMs, resolve);
    this.#waiting.add(resolve);
    await promise;
    this.#waiting.delete(resolve);
    cancel();
  }

  wake(): void {
    for (const resolve of this.#waiting) resolve();
  }
}
