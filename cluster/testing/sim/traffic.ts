// Generates the requests of a run in alternating busy and idle phases. In idle phases there are hardly any
// requests, so that the cluster depends on its timers.

import type { EventQueue } from '@rockpool/system/testing';
import type { Clients } from './clients.ts';
import type { CoverageCounter } from './coverage.ts';
import type { SimProcess } from './process.ts';
import type { Random } from './random.ts';
import type { Readers } from './readers.ts';
import type { Swarm } from './swarm.ts';

/** The share of proposals that go to a leader; the others go to any node. */
const TO_LEADER = 0.8;
/** The share of reads that go to a leader, because stale reads come from deposed leaders. */
const READ_AT_LEADER = 0.5;
const BURST = 60;
/** How many times rarer requests are in idle phases. */
const IDLE_FACTOR = 40;
const RUSH_MS = 600;

export interface TrafficDeps {
  readonly swarm: Swarm;
  readonly queue: EventQueue;
  readonly random: Random;
  readonly coverage: CoverageCounter;
  readonly processes: readonly SimProcess[];
  /**
   * All nodes that believe they lead. A deposed leader still accepts proposals, which makes the logs differ.
   */
  readonly leading: () => readonly SimProcess[];
  readonly clients: Clients;
  readonly readers: Readers;
}

export class Traffic {
  readonly #deps: TrafficDeps;
  /** Counts the phases; 0 after the last one. */
  #phase = 1;

  constructor(deps: TrafficDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#next(true);
  }

  stop(): void {
    this.#phase = 0;
  }

  /** Sends extra requests now, because the cluster is in an interesting state. */
  rush(): void {
    if (this.#phase === 0) return;
    this.#phase += 1;
    this.#next(true, RUSH_MS);
  }

  #next(isBusy: boolean, meanMs?: number): void {
    const { swarm, queue, random, coverage, clients, readers } = this.#deps;
    const { busyMs, quietMs, everyMs, readEveryMs } = swarm.client;
    if (!isBusy) coverage.count('idlePhase');
    const phase = this.#phase;
    const rarer = isBusy ? 1 : IDLE_FACTOR;
    this.#again(phase, everyMs * rarer, TO_LEADER, (process) => clients.propose(process));
    // Sends bursts of reads to one process, so that several are under way and some exceed the limit.
    this.#again(phase, readEveryMs * rarer, READ_AT_LEADER, (process) => readers.read(process));
    queue.after(random.exponential(meanMs ?? (isBusy ? busyMs : quietMs)), () => {
      if (this.#phase !== phase) return;
      this.#phase += 1;
      this.#next(!isBusy);
    });
  }

  #again(phase: number, everyMs: number, toLeader: number, ask: (at: SimProcess) => void): void {
    const { swarm, queue, random, processes, leading } = this.#deps;
    queue.after(random.exponential(everyMs), () => {
      if (this.#phase !== phase) return;
      const leaders = random.chance(toLeader) ? leading() : [];
      const process = random.pick(leaders.length > 0 ? leaders : processes);
      const times = random.chance(swarm.client.burst) ? BURST : 1;
      for (let asked = 0; asked < times; asked += 1) ask(process);
      this.#again(phase, everyMs, toLeader, ask);
    });
  }
}
