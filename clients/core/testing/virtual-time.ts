// Virtual time for tests. It stands still while real work (crypto, stores, deliveries) is pending, and then
// jumps to the next timer. So tests never sleep, and do not time out on slow machines.

import { EventQueue } from '@rockpool/system/testing';
import type { Clock } from '../src/base/ports.ts';

const IDLE_TURNS = 3;
const START_MS = 1_790_000_000_000;

/** The agent reads real files without a port, and so does `import()`. Nobody tracks that work. */
function isUsingFiles(): boolean {
  return process.getActiveResourcesInfo().some((name) => /^FSReq|CloseReq$/.test(name));
}

export class VirtualTime implements Clock {
  readonly #queue = new EventQueue(START_MS);
  #busy = 0;
  /** Resolves when no work is pending any more. */
  #idle = Promise.withResolvers<void>();

  nowMs(): number {
    return this.#queue.nowMs;
  }

  after(delayMs: number, run: () => void): () => void {
    return this.#queue.after(Math.max(0, delayMs), run);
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
    const endMs = this.#queue.nowMs + limitMs;
    while (!condition()) {
      await this.#settle();
      if (condition()) return;
      if (this.#queue.nowMs >= endMs)
        throw new Error(`timed out while waiting until ${description}`);
      this.#queue.runNext(endMs);
    }
  }

  /** The machine slept: everything that became due runs afterwards. */
  jump(ms: number): void {
    this.#queue.jump(ms);
  }

  /** Advances time, and runs everything that becomes due. */
  async pass(ms: number): Promise<void> {
    const endMs = this.#queue.nowMs + ms;
    while (this.#queue.nowMs < endMs) {
      await this.#settle();
      this.#queue.runNext(endMs);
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
}
