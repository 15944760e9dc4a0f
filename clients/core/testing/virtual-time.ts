// Virtual time for tests. It stands still while real work (crypto, stores, deliveries) is pending, and then
// jumps to the next timer. So tests never sleep, and do not time out on slow machines.

import type { Clock } from '../src/base/ports.ts';

interface Timer {
  readonly atMs: number;
  readonly order: number;
  readonly run: () => void;
}

const IDLE_TURNS = 3;
const START_MS = 1_790_000_000_000;

/** The agent reads real files without a port, and so does `import()`. Nobody tracks that work. */
function isUsingFiles(): boolean {
  return process.getActiveResourcesInfo().some((name) => /^FSReq|CloseReq$/.test(name));
}

export class VirtualTime implements Clock {
  #nowMs = START_MS;
  #order = 0;
  #busy = 0;
  /** Resolves when no work is pending any more. */
  #idle = Promise.withResolvers<void>();
  readonly #timers = new Set<Timer>();

  nowMs(): number {
    return this.#nowMs;
  }

  after(delayMs: number, run: () => void): () => void {
    const timer = { atMs: this.#nowMs + Math.max(0, delayMs), order: this.#order++, run };
    this.#timers.add(timer);
    return () => this.#timers.delete(timer);
  }

  /** Stops time until the promise settles. */
  track<T>(work: Promise<T>): Promise<T> {
    if (this.#busy++ === 0) this.#idle = Promise.withResolvers();
    const done = () => {
      if (--this.#busy === 0) this.#idle.resolve();
    };
    work.then(done, done);
    return work;
  }

  /** Runs the function in a later event-loop turn, before time advances. */
  defer(run: () => void): void {
    void this.track(
      new Promise<void>((resolve) => {
        setImmediate(() => {
          run();
          resolve();
        });
      }),
    );
  }

  /** Runs until the condition is true. Throws after `limitMs` of virtual time. */
  async until(description: string, condition: () => boolean, limitMs = 120_000): Promise<void> {
    const endMs = this.#nowMs + limitMs;
    while (!condition()) {
      await this.#settle();
      if (condition()) return;
      if (this.#nowMs >= endMs) throw new Error(`timed out while waiting until ${description}`);
      this.#next(endMs);
    }
  }

  /** The machine slept: everything that became due runs afterwards. */
  jump(ms: number): void {
    this.#nowMs += ms;
  }

  /** Advances time, and runs everything that becomes due. */
  async pass(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms;
    while (this.#nowMs < endMs) {
      await this.#settle();
      this.#next(endMs);
    }
    await this.#settle();
  }

  async settled<T>(work: Promise<T>, limitMs = 120_000): Promise<T> {
    let done = false;
    const finish = () => {
      done = true;
    };
    work.then(finish, finish);
    await this.until('the promise settles', () => done, limitMs);
    return work;
  }

  async #settle(): Promise<void> {
    for (let idle = 0; idle < IDLE_TURNS; idle++) {
      await new Promise((resolve) => setImmediate(resolve));
      if (this.#busy === 0 && idle === IDLE_TURNS - 1 && isUsingFiles()) idle = -1;
      if (this.#busy === 0) continue;
      await this.#idle.promise;
      idle = -1;
    }
  }

  #next(endMs: number): void {
    let due: Timer | undefined;
    for (const timer of this.#timers) {
      const sooner =
        due === undefined ||
        timer.atMs < due.atMs ||
        (timer.atMs === due.atMs && timer.order < due.order);
      if (sooner) due = timer;
    }
    if (due === undefined || due.atMs > endMs) {
      this.#nowMs = endMs;
      return;
    }
    this.#nowMs = Math.max(this.#nowMs, due.atMs);
    this.#timers.delete(due);
    due.run();
  }
}
