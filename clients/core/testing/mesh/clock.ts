// Virtual time for many devices. Everything in the simulation is a promise or a timer of this clock, so the clock may advance
// as soon as no promise has work left.

import type { Clock } from '../../src/base/ports.ts';

const START_MS = 1_790_000_000_000;

interface Timer {
  run: (() => void) | undefined;
}

/** Node runs a tick only after all pending reactions of promises. */
function promisesSettled(): Promise<void> {
  return new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve)));
}

export class SimClock implements Clock {
  #nowMs = START_MS;
  /** The timers of each millisecond, in the order in which they were set. */
  readonly #timers = new Map<number, Timer[]>();
  /** The keys of `#timers` as a binary heap. */
  readonly #times: number[] = [];

  nowMs(): number {
    return this.#nowMs;
  }

  get elapsedMs(): number {
    return this.#nowMs - START_MS;
  }

  after(delayMs: number, run: () => void): () => void {
    const atMs = this.#nowMs + Math.max(0, Math.ceil(delayMs));
    const timer: Timer = { run };
    const others = this.#timers.get(atMs);
    if (others !== undefined) others.push(timer);
    else {
      this.#timers.set(atMs, [timer]);
      this.#push(atMs);
    }
    return () => {
      timer.run = undefined;
    };
  }

  async pass(ms: number): Promise<void> {
    const endMs = this.#nowMs + Math.ceil(ms);
    await promisesSettled();
    while ((this.#times[0] ?? Number.POSITIVE_INFINITY) <= endMs) {
      this.#nowMs = this.#pop();
      const due = this.#timers.get(this.#nowMs) ?? [];
      this.#timers.delete(this.#nowMs);
      if (due.every(({ run }) => run === undefined)) continue;
      for (const timer of due) timer.run?.();
      await promisesSettled();
    }
    this.#nowMs = endMs;
  }

  #at(index: number): number {
    return this.#times[index] ?? Number.POSITIVE_INFINITY;
  }

  #push(atMs: number): void {
    let index = this.#times.length;
    for (; index > 0 && this.#at((index - 1) >> 1) > atMs; index = (index - 1) >> 1) {
      this.#times[index] = this.#at((index - 1) >> 1);
    }
    this.#times[index] = atMs;
  }

  #pop(): number {
    const first = this.#at(0);
    const last = this.#times.pop() ?? first;
    if (this.#times.length === 0) return first;
    for (let index = 0; ; ) {
      const child = 2 * index + (this.#at(2 * index + 2) < this.#at(2 * index + 1) ? 2 : 1);
      this.#times[index] = Math.min(last, this.#at(child));
      if (last <= this.#at(child)) return first;
      index = child;
    }
  }
}
