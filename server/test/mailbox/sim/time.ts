// Virtual time for processes that can be paused and killed.

import type { Clock } from '../../../src/mailbox/standby/clock.ts';

interface Event {
  readonly atMs: number;
  readonly process: Process | undefined;
  run: (() => void) | undefined;
}

export class Time {
  nowMs = 0;
  /** The latest first. Events of the same time keep their order. */
  readonly #events: Event[] = [];

  add(event: Event): void {
    const place = this.#events.findLastIndex(({ atMs }) => atMs > event.atMs) + 1;
    this.#events.splice(place, 0, event);
  }

  after(ms: number, run: () => void): void {
    this.add({ atMs: this.nowMs + ms, process: undefined, run });
  }

  /** Stops early once the condition holds, and resolves to whether it does. */
  async pass(ms: number, isDone = () => false): Promise<boolean> {
    const endMs = this.nowMs + ms;
    await new Promise(setImmediate);
    while ((this.#events.at(-1)?.atMs ?? Infinity) <= endMs) {
      const event = this.#events.pop()!;
      const { atMs, process, run } = event;
      this.nowMs = atMs;
      if (run === undefined || process?.isDead) continue;
      if (process?.held) process.held.push(event);
      else {
        run();
        await new Promise(setImmediate);
        if (process === undefined && isDone()) return true;
      }
    }
    this.nowMs = endMs;
    return isDone();
  }
}

export class Process implements Clock {
  isDead = false;
  /** While it is paused: what has become due. */
  held: Event[] | undefined;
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
    const event: Event = {
      atMs: this.#time.nowMs + ms,
      process: this,
      run: () => event.run && run(),
    };
    this.#time.add(event);
    return () => {
      event.run = undefined;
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
    for (const event of due) this.after(0, () => event.run?.());
  }
}
