// Virtual time for processes that can be paused and killed.

import { EventQueue } from '@rockpool/system/testing';
import type { Clock } from '../../../src/mailbox/standby/clock.ts';

export class Time {
  readonly queue = new EventQueue();
  /** Only an event from outside the processes can end `pass` early. */
  #wasOutside = false;

  get nowMs(): number {
    return this.queue.nowMs;
  }

  after(ms: number, run: () => void): void {
    this.queue.after(ms, () => {
      this.#wasOutside = true;
      run();
    });
  }

  /** Stops early once the condition holds, and resolves to whether it does. */
  async pass(ms: number, isDone = () => false): Promise<boolean> {
    const endMs = this.nowMs + ms;
    do {
      await new Promise(setImmediate);
      const mayEnd = this.#wasOutside;
      this.#wasOutside = false;
      if (mayEnd && isDone()) return true;
    } while (this.queue.runNext(endMs));
    return isDone();
  }
}

export class Process implements Clock {
  isDead = false;
  /** While it is paused: what has become due. */
  held: (() => void)[] | undefined;
  readonly #time: Time;
  readonly #dateOffsetMs: number;

  constructor(time: Time, dateOffsetMs = 0) {
    this.#time = time;
    this.#dateOffsetMs = dateOffsetMs;
  }

  get runs(): boolean {
    return !this.isDead && this.held === undefined;
  }

  readonly nowMs = () => this.#time.nowMs;
  readonly dateMs = () => Math.floor(this.#dateOffsetMs + this.#time.nowMs);

  after(ms: number, run: () => void): () => void {
    let isCancelled = false;
    const fire = () => {
      if (isCancelled || this.isDead) return;
      if (this.held) this.held.push(fire);
      else run();
    };
    const cancel = this.#time.queue.after(ms, fire);
    return () => {
      isCancelled = true;
      cancel();
    };
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  pause(): void {
    this.held ??= [];
  }

  resume(): void {
    const due = this.held ?? [];
    this.held = undefined;
    for (const fire of due) this.after(0, fire);
  }
}
