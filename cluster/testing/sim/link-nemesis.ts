// Breaks links between processes for a limited time: completely, in one direction, or intermittently.

import type { NodeId } from '../../src/core/entry.ts';
import type { CoverageCounter } from './coverage.ts';
import type { FaultSchedule } from './fault-schedule.ts';
import type { SimNetwork } from './network.ts';
import type { SimProcess } from './process.ts';
import type { Random } from './random.ts';
import type { Kind, Swarm } from './swarm.ts';

/** The maximum time for which an intermittent link is up or down. */
const FLAP_MS_MAX = 400;

export interface LinkDeps {
  readonly swarm: Swarm;
  readonly faultSchedule: FaultSchedule;
  readonly network: SimNetwork;
  readonly processes: readonly SimProcess[];
  readonly coverage: CoverageCounter;
}

export class LinkNemesis {
  readonly #deps: LinkDeps;
  readonly #ids: readonly NodeId[];

  constructor(deps: LinkDeps) {
    this.#deps = deps;
    this.#ids = deps.processes.map(({ id }) => id);
  }

  start(): void {
    if (this.#ids.length < 2) return;
    const { swarm, faultSchedule } = this.#deps;
    const every = (kind: Kind, inject: (lastsMs: number, random: Random) => void): void =>
      faultSchedule.every(kind, swarm.kinds.get(kind), inject);
    every('partition', (lastsMs, random) => this.#split(lastsMs, false, random));
    every('oneWay', (lastsMs, random) => this.#split(lastsMs, true, random));
    every('bridge', (lastsMs, random) => this.#bridge(lastsMs, random));
    every('isolate', (lastsMs) => this.#isolate(lastsMs));
    every('flapping', (lastsMs, random) => this.#flap(lastsMs, random));
    every('clog', (lastsMs, random) => this.#clog(lastsMs, random));
    every('unreachable', (_, random) => this.#breakConnection(random));
  }

  /** Isolates one process from some others. */
  cutOff(lone: NodeId, others: readonly NodeId[], lastsMs: number): void {
    for (const other of others) this.#cutBoth(lone, other);
    this.#healAfter(lastsMs);
  }

  /** Splits the cluster at random into two parts, in both directions or in one. */
  #split(lastsMs: number, isOneWay: boolean, random: Random): void {
    const { network, coverage } = this.#deps;
    const size = random.between(1, this.#ids.length - 1);
    const side = new Set(random.shuffled(this.#ids).slice(0, size));
    for (const from of side) {
      for (const to of this.#ids) {
        if (side.has(to)) continue;
        network.cut(from, to);
        if (!isOneWay) network.cut(to, from);
      }
    }
    coverage.count(isOneWay ? 'oneWayLink' : 'partition');
    this.#healAfter(lastsMs);
  }

  /** Splits the cluster into two parts that are connected through a single process. */
  #bridge(lastsMs: number, random: Random): void {
    const [, ...others] = random.shuffled(this.#ids);
    const half = others.length >> 1;
    for (const from of others.slice(0, half)) {
      for (const to of others.slice(half)) this.#cutBoth(from, to);
    }
    this.#deps.coverage.count('partitionWithBridge');
    this.#healAfter(lastsMs);
  }

  #isolate(lastsMs: number): void {
    const leader = this.#deps.processes.find(({ raft }) => raft?.role === 'leader');
    if (leader === undefined) return;
    const others = this.#ids.filter((id) => id !== leader.id);
    this.cutOff(leader.id, others, lastsMs);
    this.#deps.coverage.count('leaderIsolated');
  }

  #flap(lastsMs: number, random: Random): void {
    const { faultSchedule, network, coverage } = this.#deps;
    const [from = '', to = ''] = random.shuffled(this.#ids);
    for (let atMs = 0; atMs < lastsMs; atMs += random.rate(20, FLAP_MS_MAX)) {
      faultSchedule.later(atMs, () => this.#cutBoth(from, to));
      faultSchedule.later(atMs + random.rate(10, FLAP_MS_MAX / 2), () => network.healLinks());
    }
    coverage.count('intermittentLink');
    this.#healAfter(lastsMs + FLAP_MS_MAX);
  }

  /** Messages wait and then arrive all at once. */
  #clog(lastsMs: number, random: Random): void {
    const { faultSchedule, network } = this.#deps;
    const [from = '', to = ''] = random.shuffled(this.#ids);
    network.clog(from, to);
    faultSchedule.later(lastsMs, () => network.healLinks());
  }

  #breakConnection(random: Random): void {
    const { processes, coverage } = this.#deps;
    const [from, to] = random.shuffled(processes);
    if (from === undefined || to === undefined) return;
    coverage.count('connectionReset');
    from.unreachable(to.id);
  }

  #cutBoth(from: NodeId, to: NodeId): void {
    this.#deps.network.cut(from, to);
    this.#deps.network.cut(to, from);
  }

  #healAfter(lastsMs: number): void {
    const { faultSchedule, network } = this.#deps;
    faultSchedule.later(lastsMs, () => network.healLinks());
  }
}
