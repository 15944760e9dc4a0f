// Time for the replication of mailboxes. It is a port, so that a simulation can pause one machine and skip the waiting.

export interface Clock {
  /** It never goes back. */
  nowMs(): number;
  dateMs(): number;
  /** Returns the function that cancels it. */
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

/** A condition variable: whoever is woken checks again what they wait for. */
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
