// Whole nodes with 17 groups in virtual time, without random faults: a test itself starts, stops and cuts them.

import { EventQueue } from '@rockpool/system/testing';
import { EMPTY_CONFIGURATION } from '../../../src/core/configuration.ts';
import { DATA_VERSION } from '../../../src/format/identity.ts';
import { FIRST_CLUSTER_VERSION } from '../../../src/meta/meta-records.ts';
import type { ClusterNode } from '../../../src/node/cluster-node.ts';
import { firstRows } from '../../../src/node/init-cluster.ts';
import { storeRows } from '../../../src/node/store-rows.ts';
import type { Place } from '../../../src/ports.ts';
import { LogStore } from '../../../src/store/log-store.ts';
import { CoverageCounter } from '../coverage.ts';
import { Random } from '../random.ts';
import { openModel } from './cluster-version-model.ts';
import { DiskFaults } from './disk-faults.ts';
import { SimMachine } from './sim-machine.ts';
import { stackMachine } from './stack-machine.ts';
import { StackNetwork } from './stack-network.ts';
import { CLUSTER_ID, nodeOf } from './stack-nodes.ts';
import { drawStackSwarm, type StackSwarm } from './stack-swarm.ts';

const SHARD_GROUPS = 16;
const CALL_MS_MAX = 15_000;

export class CalmCluster {
  readonly machines: SimMachine[] = [];
  readonly network: StackNetwork;
  /** The latest time of a command that any node has applied. */
  newestEntryTimeMs = 0;
  readonly #queue = new EventQueue();
  readonly #coverage = new CoverageCounter();
  readonly #random: Random;
  readonly #swarm: StackSwarm;
  #failure: unknown;

  constructor(seed: number, settings: Partial<StackSwarm> = {}) {
    this.#random = new Random(seed);
    const drawn = drawStackSwarm(this.#random, { turn: 0, beyond: false });
    this.#swarm = {
      ...drawn,
      snapshotChunkBytes: 65_536,
      network: { ...drawn.network, delayMeanMs: 2 },
      disk: { ...drawn.disk, meanMs: 2, spike: 0, readMs: 0 },
      clockDrift: 0,
      turnMs: 0,
      shardGroups: SHARD_GROUPS,
      ...settings,
    };
    const watcher = { sent: () => {}, heard: () => {} };
    const { network } = this.#swarm;
    this.network = new StackNetwork(network, this.#queue, this.#random, this.#coverage, watcher);
    this.network.heal();
  }

  get nowMs(): number {
    return this.#queue.nowMs;
  }

  get live(): readonly SimMachine[] {
    return this.machines.filter(({ cluster }) => cluster !== undefined);
  }

  /** The first node founds the cluster. Later ones join it, perhaps in place of `former`. */
  async add(place: Place, former?: SimMachine): Promise<SimMachine> {
    const [member] = this.live;
    const machine = this.#machineOf(place);
    const { node, model } = machine;
    const rows =
      member === undefined
        ? firstRows([node], this.#swarm.shardGroups)
        : await this.call(member, async ({ members }) => {
            if (former === undefined) await members.add(node);
            else await members.replace(former.id, node, { until: 'agreed' });
            const { nodes, slotTable } = members.view();
            const configuration = EMPTY_CONFIGURATION;
            return storeRows(nodes, { slotTable, configuration, level: FIRST_CLUSTER_VERSION });
          });
    const cluster = { dataVersion: DATA_VERSION, clusterId: CLUSTER_ID, realm: '0d'.repeat(32) };
    const identity = { ...cluster, nodeId: node.id, incarnation: node.incarnation, bootNumber: 0 };
    await LogStore.create(openModel(model, this.#swarm.disk.pageRows), identity, rows);
    await this.start(machine);
    return machine;
  }

  async start(machine: SimMachine): Promise<void> {
    machine.start();
    await this.runUntil(() => machine.cluster !== undefined);
  }

  /** Stops the node normally, so that it hands over what it leads. */
  async stop(machine: SimMachine): Promise<void> {
    machine.stop(() => {});
    await this.runUntil(() => !machine.isUp);
  }

  /** Lets time pass until a call of the node has ended. */
  async call<T>(machine: SimMachine, run: (cluster: ClusterNode) => Promise<T>): Promise<T> {
    const { cluster, loop } = machine;
    if (cluster === undefined || loop === undefined) throw new Error('the node does not run');
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    let hasEnded = false;
    const ended = () => {
      hasEnded = true;
    };
    promise.then(ended, ended);
    loop.enter(() => void run(cluster).then(resolve, reject));
    await this.runUntil(() => hasEnded);
    return await promise;
  }

  after(delayMs: number, run: () => void): void {
    this.#queue.after(delayMs, run);
  }

  async runFor(ms: number): Promise<void> {
    const untilMs = this.nowMs + ms;
    while (await this.#step(untilMs));
  }

  async runUntil(isDone: () => boolean): Promise<void> {
    const untilMs = this.nowMs + CALL_MS_MAX;
    while (!isDone()) if (!(await this.#step(untilMs))) throw new Error(`not in time: ${isDone}`);
  }

  async #step(untilMs: number): Promise<boolean> {
    const hasRun = this.#queue.runNext(untilMs);
    await undefined;
    await new Promise<void>((resolve) => process.nextTick(resolve));
    if (this.#failure !== undefined) throw this.#failure;
    return hasRun;
  }

  #machineOf(place: Place): SimMachine {
    const [queue, coverage, swarm] = [this.#queue, this.#coverage, this.#swarm];
    const node = nodeOf(this.machines.length);
    const random = this.#random.fork(node.name);
    const faults = new DiskFaults(swarm.disk, queue, random, coverage);
    const machine = new SimMachine(
      node,
      {
        swarm,
        queue,
        coverage,
        network: this.network,
        machine: stackMachine,
        touched: () => {},
        started: () => {},
        applying: (_machine, _command, { entryTimeMs }) => {
          this.newestEntryTimeMs = Math.max(this.newestEntryTimeMs, entryTimeMs);
        },
        died: ({ id }) => this.network.died(id),
        broken: (_, error) => {
          this.#failure ??= error;
        },
        refused: (_, code) => {
          if (code === 'MEMBER_HAS_LEFT') return true;
          throw new Error(`node ${node.name} stops with ${code}`);
        },
      },
      { random, faults, clusterId: CLUSTER_ID, membership: 'member' },
    );
    machine.place = place;
    this.machines.push(machine);
    return machine;
  }
}
