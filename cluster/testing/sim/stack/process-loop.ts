// The event loop of one life of a simulated process. All inputs (timers, frames, completed writes) pass
// through it one at a time, late if the process is paused, and never after its death.

import type { Cancel } from '@rockpool/storage';
import type { EventQueue } from '@rockpool/system/testing';
import type { Clock } from '../../../src/driver/clock.ts';

/** The limit of inputs that wait for a paused process, like the buffers of a kernel. */
const BACKLOG_MAX = 5_000;
/** A date in 2025, so that no simulated clock comes near zero. */
const EPOCH_MS = 1_750_000_000_000;

/** The clock of a machine; it outlives processes. */
export class MachineClock {
  readonly #queue: EventQueue;
  /** The relative speed of the clock; timers follow it. */
  readonly #drift: number;
  offsetMs = 0;
  #frozenMs: number | undefined;
  #healed: { readonly atMs: number; readonly monotonicMs: number } | undefined;

  constructor(queue: EventQueue, drift: number) {
    this.#queue = queue;
    this.#drift = drift;
  }

  get rate(): number {
    return this.#healed === undefined ? this.#drift : 1;
  }

  get monotonicMs(): number {
    const { nowMs } = this.#queue;
    const healed = this.#healed;
    return healed === undefined ? nowMs * this.#drift : healed.monotonicMs + nowMs - healed.atMs;
  }

  /** From now on the clock runs at the right speed and shows the right time. */
  heal(): void {
    const { monotonicMs } = this;
    this.#frozenMs = undefined;
    this.#healed = { atMs: this.#queue.nowMs, monotonicMs };
    this.offsetMs = this.#queue.nowMs - monotonicMs;
  }

  get nowMs(): number {
    return this.#frozenMs ?? Math.floor(EPOCH_MS + this.monotonicMs + this.offsetMs);
  }

  /** The time of day stops; timers continue. */
  freeze(): void {
    this.#frozenMs = this.nowMs;
  }

  thaw(): void {
    this.#frozenMs = undefined;
  }
}

export class ProcessLoop implements Clock {
  readonly #queue: EventQueue;
  readonly #machineClock: MachineClock;
  /** How long one turn of the loop takes. */
  readonly #turnMs: () => number;
  readonly #afterEvent: () => void;
  readonly #intervals = new Set<() => void>();
  readonly #backlog: (() => void)[] = [];
  #isAlive = true;
  #isPaused = false;

  constructor(
    queue: EventQueue,
    machineClock: MachineClock,
    { turnMs, afterEvent }: { readonly turnMs: () => number; readonly afterEvent: () => void },
  ) {
    this.#queue = queue;
    this.#machineClock = machineClock;
    this.#turnMs = turnMs;
    this.#afterEvent = afterEvent;
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /**
   * An input from outside: runs now, or after the pause and all earlier inputs, or never if the process is
   * dead.
   */
  enter(run: () => void): void {
    if (!this.#isAlive) return;
    if (!this.#isPaused && this.#backlog.length === 0) this.#run(run);
    else if (this.#backlog.length < BACKLOG_MAX) this.#backlog.push(run);
  }

  pause(): void {
    this.#isPaused = true;
  }

  /** Runs everything that became due during the pause, one after the other. */
  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#runBacklog();
  }

  end(): void {
    this.#isAlive = false;
    this.#backlog.length = 0;
    this.#intervals.clear();
  }

  /** Every interval fires several times in a row, as after a suspended machine resumes. */
  burst(times: number): void {
    for (const run of this.#intervals) {
      for (let time = 0; time < times; time += 1) this.#queue.after(0, () => this.enter(run));
    }
  }

  nowMs(): number {
    return this.#machineClock.nowMs;
  }

  monotonicMs(): number {
    return this.#machineClock.monotonicMs;
  }

  readonly after = (delayMs: number, run: () => void): Cancel => {
    let isOver = false;
    this.#later(delayMs, () => {
      if (isOver) return;
      isOver = true;
      run();
    });
    return () => {
      isOver = true;
    };
  };

  every(intervalMs: number, run: () => void): Cancel {
    this.#intervals.add(run);
    const again = (): void => {
      if (!this.#intervals.has(run)) return;
      this.#later(intervalMs, again);
      run();
    };
    this.#later(intervalMs, again);
    return () => this.#intervals.delete(run);
  }

  soon(run: () => void): void {
    this.#queue.after(this.#turnMs(), () => this.enter(run));
  }

  #run(run: () => void): void {
    run();
    this.#afterEvent();
  }

  /** One input at a time, so that the simulation can check the process in between. */
  #runBacklog(): void {
    this.#queue.after(0, () => {
      if (!this.#isAlive || this.#isPaused) return;
      const [run] = this.#backlog;
      if (run === undefined) return;
      this.#run(run);
      this.#backlog.shift();
      this.#runBacklog();
    });
  }

  #later(delayMs: number, run: () => void): void {
    if (this.#isAlive) this.#queue.after(delayMs / this.#machineClock.rate, () => this.enter(run));
  }
}
