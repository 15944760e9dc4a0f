// Schedules the faults of a run. Each fault has a name (its kind and number) and its own branch of random
// numbers, so that one can be omitted without changing the others. This makes it possible to minimise a
// failure.

import type { EventQueue } from '@rockpool/system/testing';
import type { Random } from './random.ts';
import type { Disturbance } from './swarm.ts';

export interface InjectedFault {
  readonly name: string;
  readonly atMs: number;
}

export interface LeftOut {
  /** Kinds of faults to omit. */
  readonly kinds?: readonly string[];
  /** Single faults to omit. */
  readonly blows?: readonly string[];
}

export class FaultSchedule {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #kinds: ReadonlySet<string>;
  readonly #blows: ReadonlySet<string>;
  readonly #counts = new Map<string, number>();
  readonly #injected: InjectedFault[] = [];
  #isOver = false;

  constructor(queue: EventQueue, random: Random, { kinds = [], blows = [] }: LeftOut = {}) {
    this.#queue = queue;
    this.#random = random;
    this.#kinds = new Set(kinds);
    this.#blows = new Set(blows);
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** In order of time. */
  get injected(): readonly InjectedFault[] {
    return this.#injected;
  }

  end(): void {
    this.#isOver = true;
  }

  /** Repeats a fault at the rate of the seed. */
  every(
    kind: string,
    disturbance: Disturbance | undefined,
    inject: (lastsMs: number, random: Random) => void,
  ): void {
    if (disturbance === undefined) return;
    const times = this.#random.fork(`times of ${kind}`);
    const again = (): void => {
      this.#queue.after(times.exponential(disturbance.everyMs), () => {
        if (this.#isOver) return;
        this.once(kind, (random) => inject(random.exponential(disturbance.lastsMs), random));
        again();
      });
    };
    again();
  }

  /** Schedules one fault, unless it is omitted. */
  once(kind: string, inject: (random: Random) => void): void {
    if (this.#isOver) return;
    const count = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, count);
    const name = `${kind} ${count}`;
    if (this.#kinds.has(kind) || this.#blows.has(name)) return;
    this.#injected.push({ name, atMs: this.#queue.nowMs });
    inject(this.#random.fork(name));
  }

  /** Runs later, unless the faulty phase has ended by then. */
  later(delayMs: number, run: () => void): void {
    this.#queue.after(delayMs, () => {
      if (!this.#isOver) run();
    });
  }
}
