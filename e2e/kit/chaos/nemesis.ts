// Injects random faults from a seed. Each lasts some seconds and is undone before the next. It does not change clocks. The
// name is from Jepsen.
import type { Random } from '@rockpool/cluster/testing';
import type { ChaosCluster } from './chaos-cluster.ts';
import type { Route } from './test-network.ts';

const FAULT_MS = { min: 300, max: 6_000 };
const PAUSE_MS = { min: 200, max: 4_000 };

/** Ends a fault. */
type Undo = () => Promise<void>;

/** The nodes in random order: the largest minority, one more node, and the rest. */
type Sides = readonly [a: Side, b: Side, c: Side];
type Side = readonly number[];

export interface Fault {
  inject(cluster: ChaosCluster, sides: Sides): Promise<Undo>;
  /** Only the minority is lost, so the others must go on serving. */
  readonly sparesMajority?: true;
}

interface Watcher {
  note(what: string): void;
  requireService(nodes: readonly number[]): Promise<void>;
}

export const PROCESS_FAULTS: Readonly<Record<string, Fault>> = {
  kill: { inject: (cluster, [a]) => killSome(cluster, a), sparesMajority: true },
  killMost: { inject: (cluster, [a, b]) => killSome(cluster, [...a, ...b]) },
  killAll: { inject: (cluster) => killSome(cluster, cluster.nodes) },
  pause: { inject: (cluster, [a]) => pauseSome(cluster, a), sparesMajority: true },
  pauseMost: { inject: (cluster, [a, b]) => pauseSome(cluster, [...a, ...b]) },
};

export const ALL_FAULTS: Readonly<Record<string, Fault>> = {
  ...PROCESS_FAULTS,
  // A network partition: the minority on one side, the majority on the other.
  isolated: { ...cut((a, b, c) => both(a, [...b, ...c])), sparesMajority: true },
  // The minority can receive but not send.
  mute: cut((a, b, c) => routes(a, [...b, ...c])),
  // The minority can send but not receive.
  deaf: cut((a, b, c) => routes([...b, ...c], a)),
  oneWay: cut((a, b) => routes(a, b)),
  // Two sides can reach only the node between them.
  bridge: cut((a, _, c) => both(a, c)),
  allApart: cut((a, b, c) => [...both(a, b), ...both(a, c), ...both(b, c)]),
};

export class Nemesis {
  /** The number of times that each fault was injected. */
  readonly counts: Map<string, number>;
  readonly #faults: Readonly<Record<string, Fault>>;
  readonly #cluster: ChaosCluster;
  readonly #random: Random;
  readonly #watcher: Watcher;
  #waiting: readonly string[] = [];

  constructor(
    faults: Readonly<Record<string, Fault>>,
    cluster: ChaosCluster,
    random: Random,
    watcher: Watcher,
  ) {
    this.#faults = faults;
    this.counts = new Map(Object.keys(faults).map((name) => [name, 0]));
    this.#cluster = cluster;
    this.#random = random;
    this.#watcher = watcher;
  }

  /** Injects faults until the signal aborts. The last fault is undone before this resolves. */
  async injectFaults(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await sleep(this.#random.between(PAUSE_MS.min, PAUSE_MS.max), signal);
      if (signal.aborted) return;
      const name = this.#nextFault();
      this.#watcher.note(name);
      const fault = this.#faults[name];
      const nodes = this.#random.shuffled(this.#cluster.nodes);
      const half = Math.floor(nodes.length / 2);
      const sides = [
        nodes.slice(0, half),
        nodes.slice(half, half + 1),
        nodes.slice(half + 1),
      ] as const;
      const undo = await fault?.inject(this.#cluster, sides);
      this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
      await sleep(this.#random.between(FAULT_MS.min, FAULT_MS.max), signal);
      if (fault?.sparesMajority) await this.#watcher.requireService(nodes.slice(half));
      await undo?.();
      this.#watcher.note(`${name} undone`);
    }
  }

  /** Uses every kind of fault once before repeating one. */
  #nextFault(): string {
    if (this.#waiting.length === 0)
      this.#waiting = this.#random.shuffled(Object.keys(this.#faults));
    const [name = '', ...waiting] = this.#waiting;
    this.#waiting = waiting;
    return name;
  }
}

function cut(blocked: (...sides: Sides) => readonly Route[]): Fault {
  return {
    async inject(cluster, sides) {
      await cluster.blockOnly(blocked(...sides));
      return () => cluster.blockOnly([]);
    },
  };
}

function routes(senders: Side, receivers: Side): readonly Route[] {
  return senders.flatMap((from) => receivers.map((to) => ({ from, to })));
}

function both(a: Side, b: Side): readonly Route[] {
  return [...routes(a, b), ...routes(b, a)];
}

async function killSome(cluster: ChaosCluster, nodes: readonly number[]): Promise<Undo> {
  await Promise.all(nodes.map((node) => cluster.kill(node)));
  return async () => {
    for (const node of nodes) await cluster.start(node);
  };
}

async function pauseSome(cluster: ChaosCluster, nodes: readonly number[]): Promise<Undo> {
  for (const node of nodes) cluster.signal(node, 'SIGSTOP');
  return async () => {
    for (const node of nodes) cluster.signal(node, 'SIGCONT');
  };
}

/** Resolves after this time, or when the signal aborts. */
function sleep(ms: number, signal: AbortSignal): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const timer = setTimeout(resolve, ms);
  signal.addEventListener('abort', () => resolve(), { once: true });
  return promise.finally(() => clearTimeout(timer));
}
