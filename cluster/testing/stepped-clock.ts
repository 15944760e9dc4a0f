// A clock that advances one step only after all pending work is done. So tests do not wait for real time, and
// a busy machine is not mistaken for a paused process.

import { setImmediate as turn } from 'node:timers/promises';
import type { Cancel } from '@rockpool/storage';
import { EventQueue } from '@rockpool/system/testing';
import type { Clock } from '../src/driver/clock.ts';

/** Turns of the event loop per step: enough for a message, its write and its answer. */
const TURNS = 6;

export class SteppedClock implements Clock {
  readonly #stepMs: number;
  readonly #queue = new EventQueue();
  #isRunning = false;

  constructor(stepMs: number) {
    this.#stepMs = stepMs;
  }

  nowMs(): number {
    return 1_000_000 + this.#queue.nowMs;
  }

  monotonicMs(): number {
    return this.#queue.nowMs;
  }

  readonly after = (delayMs: number, run: () => void): Cancel => this.#queue.after(delayMs, run);

  every(intervalMs: number, run: () => void): Cancel {
    const repeat = () => {
      cancel = this.after(intervalMs, repeat);
      run();
    };
    let cancel = this.after(intervalMs, repeat);
    return () => cancel();
  }

  soon(run: () => void): void {
    setImmediate(run);
  }

  /** Steps until stop() is called, and calls back after each step. */
  async run(stepped: () => void): Promise<void> {
    this.#isRunning = true;
    while (this.#isRunning) {
      for (let turns = 0; turns < TURNS; turns += 1) await turn();
      this.#queue.jump(this.#stepMs);
      this.#queue.runDue();
      stepped();
    }
  }

  stop(): void {
    this.#isRunning = false;
  }
}
