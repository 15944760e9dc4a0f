// Virtual time for many devices. Everything in the simulation is a promise or a timer of this clock, so the clock may advance
// as soon as no promise has work left.

import { EventQueue } from '@rockpool/system/testing';
import type { Clock } from '../../src/base/ports.ts';

const START_MS = 1_790_000_000_000;

/** Node runs a tick only after all pending reactions of promises. */
function promisesSettled(): Promise<void> {
  return new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve)));
}

export class SimClock implements Clock {
  readonly #queue = new EventQueue(START_MS);

  nowMs(): number {
    return this.#queue.nowMs;
  }

  get elapsedMs(): number {
    return this.nowMs() - START_MS;
  }

  after(delayMs: number, run: () => void): () => void {
    return this.#queue.after(Math.max(0, Math.ceil(delayMs)), run);
  }

  /** Promises settle once for all timers of a millisecond, which is much faster than once for each. */
  async pass(ms: number): Promise<void> {
    const endMs = this.nowMs() + Math.ceil(ms);
    await promisesSettled();
    while (this.#queue.nextAtMs <= endMs) {
      this.#queue.runDue(this.#queue.nextAtMs);
      await promisesSettled();
    }
    this.#queue.jump(endMs - this.nowMs());
  }
}
