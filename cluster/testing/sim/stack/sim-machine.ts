// One simulated machine: its disk, its clock and its process, which is a whole node except for sockets and
// database.

import { LastBatch } from '@rockpool/storage';
import type { EventQueue } from '@rockpool/system/testing';
import type { Driver } from '../../../src/driver/driver.ts';
import type { MemberNode } from '../../../src/meta/meta-records.ts';
import type { MetaState } from '../../../src/meta/meta-state.ts';
import type { ClusterNode } from '../../../src/node/cluster-node.ts';
import { DiskWatch } from '../../../src/node/disk-watch.ts';
import { startNode } from '../../../src/node/start-cluster.ts';
import { NodeError, type NodeErrorCode, storeFailure } from '../../../src/node-error.ts';
import type { ClusterLogger } from '../../../src/options.ts';
import { PeerTransport } from '../../../src/peer/peer-transport.ts';
import type { ApplyContext, Place, StateMachine } from '../../../src/ports.ts';
import type { CoverageCounter } from '../coverage.ts';
import type { Random } from '../random.ts';
import { ClusterVersionModel } from './cluster-version-model.ts';
import type { DiskFaults } from './disk-faults.ts';
import { MachineClock, ProcessLoop } from './process-loop.ts';
import { SimDialer, SimListener } from './sim-connections.ts';
import { SimLastBatchFile } from './sim-last-batch-file.ts';
import { SimSpace, SPACE_LIMITS } from './sim-space.ts';
import { SimStore } from './sim-store.ts';
import type { SortedMap } from './sorted-map.ts';
import type { StackNetwork } from './stack-network.ts';
import type { StackSwarm } from './stack-swarm.ts';

const silent = (): void => {};
const LOGGER: ClusterLogger = { debug: silent, info: silent, warn: silent, error: silent };
const CLUSTER_VERSION_CHECK_MS = 1_000;
const RESTART_MS = 1_000;

/** What a machine needs from the simulated world, and the events that it reports. */
export interface StackWorldPorts {
  readonly swarm: StackSwarm;
  readonly queue: EventQueue;
  readonly coverage: CoverageCounter;
  readonly network: StackNetwork;
  readonly machine: StateMachine;
  /** Code of the machine's process has run. */
  touched(machine: SimMachine): void;
  started(machine: SimMachine): void;
  died(machine: SimMachine): void;
  /** Called before an entry is applied. */
  applying(machine: SimMachine, command: Uint8Array, context: ApplyContext): void;
  /** An invariant of the node or of the simulation is broken. */
  broken(machine: SimMachine, error: unknown): void;
  /** The node has stopped by itself. Returns true if it must stay down. */
  refused(machine: SimMachine, code: NodeErrorCode): boolean;
}

/** Permanent damage of the data on the disk. */
export type Damage = 'logMiddle' | 'cut' | 'bitFlip' | 'misdirected' | 'wiped' | 'restored';

/** 'leaving': an operator has requested the removal, which may still fail. */
export type Membership = 'spare' | 'invited' | 'member' | 'leaving' | 'left';

interface MachineDeps {
  readonly random: Random;
  readonly faults: DiskFaults;
  readonly clusterId: string;
  readonly membership: Membership;
}

interface Running {
  readonly loop: ProcessLoop;
  readonly store: SimStore;
  isStopping: boolean;
  cluster: ClusterNode | undefined;
  driver: Driver | undefined;
  meta?: MetaState;
}

export class SimMachine {
  readonly node: MemberNode;
  readonly clusterId: string;
  readonly model: ClusterVersionModel;
  readonly note = new SimLastBatchFile();
  readonly space: SimSpace;
  /** The machine was a member from the beginning. */
  readonly isFounder: boolean;
  readonly machineClock: MachineClock;
  readonly faults: DiskFaults;
  readonly #ports: StackWorldPorts;
  readonly #random: Random;
  #running: Running | undefined;
  #life = 0;
  #crashIn: number | undefined;
  #crashAtKind: number | undefined;
  membership: Membership;
  /**
   * The commit index of the meta group when the machine joined: a node that has applied it lists the machine,
   * or knows that it has left.
   */
  joinedIndex = 0;
  address: string;
  /** What the node is told at its next start. */
  place: Place = {};
  /** The newest cluster version that the installed version knows. */
  newestClusterVersion: number;
  damage: Damage | undefined;
  /** The content of the disk before it was damaged; messages based on it may still be in flight. */
  beforeDamage: SortedMap | undefined;
  /** The node found its data damaged and stays down. */
  isRetired = false;
  /** Calls of the application that are pending since the last start. */
  pendingCalls = 0;

  constructor(
    node: MemberNode,
    ports: StackWorldPorts,
    { random, faults, clusterId, membership }: MachineDeps,
  ) {
    this.node = node;
    this.clusterId = clusterId;
    this.#ports = ports;
    this.#random = random;
    this.faults = faults;
    this.membership = membership;
    this.isFounder = membership === 'member';
    this.address = node.peerAddress;
    this.newestClusterVersion = ports.swarm.newestClusterVersion;
    this.space = new SimSpace(ports.coverage);
    this.model = new ClusterVersionModel(ports.swarm.disk.logRecordsMax);
    this.machineClock = new MachineClock(
      ports.queue,
      1 + random.rate(-1, 1) * ports.swarm.clockDrift,
    );
    if (ports.swarm.clockDrift > 0) ports.coverage.count('clockDrift');
  }

  get id(): string {
    return this.node.id;
  }

  /** As far as is known, the machine has a store of this cluster and has not left it. */
  get isMember(): boolean {
    return this.membership === 'member' || this.membership === 'leaving';
  }

  /** Nodes with the same name count as running on one machine. */
  get machineName(): string {
    return this.place.machine ?? this.id;
  }

  get life(): number {
    return this.#life;
  }

  get isUp(): boolean {
    return this.#running?.loop.isAlive === true;
  }

  /** An operator has stopped the node. */
  get isStopping(): boolean {
    return this.#running?.isStopping === true;
  }

  get isPaused(): boolean {
    return this.#running?.loop.isPaused === true;
  }

  get loop(): ProcessLoop | undefined {
    return this.#running?.loop;
  }

  /** undefined while the process is down or starting. */
  get cluster(): ClusterNode | undefined {
    return this.isUp ? this.#running?.cluster : undefined;
  }

  get driver(): Driver | undefined {
    return this.isUp ? this.#running?.driver : undefined;
  }

  get store(): SimStore | undefined {
    return this.#running?.store;
  }

  get meta(): MetaState | undefined {
    return this.#running?.meta;
  }

  start(delayMs = 0): void {
    if (this.isUp || this.isRetired) return;
    const { queue, swarm } = this.#ports;
    this.#life += 1;
    this.pendingCalls = 0;
    this.faults.processStarted();
    const loop = new ProcessLoop(queue, this.machineClock, {
      turnMs: () => (swarm.turnMs === 0 ? 0 : this.#random.exponential(swarm.turnMs)),
      afterEvent: () => this.#ports.touched(this),
    });
    const store = new SimStore({
      queue,
      loop,
      model: this.model,
      faults: this.faults,
      random: this.#random,
      pageRows: swarm.disk.pageRows,
      betweenSteps: () => this.#betweenSteps(loop),
      writing: (kinds) => this.#writing(loop, kinds),
    });
    const running: Running = {
      loop,
      store,
      isStopping: false,
      cluster: undefined,
      driver: undefined,
    };
    this.#running = running;
    queue.after(delayMs, () => loop.enter(() => void this.#boot(running)));
  }

  /** Kills the process. */
  crash(): void {
    const running = this.#running;
    if (running === undefined || !running.loop.isAlive) return;
    running.loop.end();
    this.#crashIn = undefined;
    this.#crashAtKind = undefined;
    const fate = running.store.ended();
    const { coverage } = this.#ports;
    if (fate === 'lost') coverage.count('batchLost');
    if (fate === 'torn') coverage.count('batchPartlyWritten');
    this.#ports.died(this);
  }

  /** Like crash(), and writes that the kernel had not synced are lost. */
  losePower(): void {
    this.crash();
    this.note.losePower();
  }

  /** Kills the process when it next writes a record of this kind. */
  crashAtWrite(kind: number): void {
    this.#crashAtKind = kind;
  }

  /** Kills the process at the n-th step of its disk operations from now. */
  crashAfter(steps: number): void {
    this.#crashIn = steps;
  }

  /** The machine stays down although nothing is damaged. */
  leaveDown(): void {
    this.crash();
    this.isRetired = true;
  }

  /** From now on the machine has no faults. */
  heal(): void {
    this.#crashIn = undefined;
    this.#crashAtKind = undefined;
    this.space.clear();
    this.faults.heal();
    this.machineClock.heal();
    this.loop?.resume();
  }

  /** Stops the node normally. Every pending call of the application must get an answer. */
  stop(done: (unanswered: number) => void): void {
    const running = this.#running;
    const cluster = this.cluster;
    if (running === undefined || cluster === undefined) return;
    running.isStopping = true;
    running.loop.enter(() => {
      const ended = (): void => {
        if (!running.loop.isAlive) return;
        this.#ports.queue.after(0, () => {
          if (!running.loop.isAlive) return;
          running.loop.end();
          this.#ports.died(this);
          done(this.pendingCalls);
        });
      };
      cluster.stop().then(ended, ended);
    });
  }

  async #boot(running: Running): Promise<void> {
    const { loop, store } = running;
    try {
      if (this.faults.opensFail) {
        this.#ports.coverage.count('databaseNotOpened');
        throw storeFailure('STORE_OPEN_FAILED', this.node.name);
      }
      this.model.open();
      const disk = await DiskWatch.open(this.space, SPACE_LIMITS);
      const last = await LastBatch.in(this.note, { sync: false });
      const { clusterId, node } = this;
      const { id: nodeId, name } = node;
      const started = await startNode({
        options: {
          dataDir: name,
          stateMachine: this.#machineOf(loop),
          logger: LOGGER,
          timing: { tickMs: this.#ports.swarm.tickMs },
          listenAddress: this.address,
          peerAddress: this.address,
          place: this.place,
          ruleVersion: this.newestClusterVersion,
          clusterVersionAwayMs: this.#ports.swarm.clusterVersionAwayMs,
          onFatal: (error) => this.#stopped(loop, error),
        },
        file: { version: 1, clusterId, nodeId, name },
        key: { key: '', certificate: '' },
        database: store,
        last,
        disk,
        snapshotChunkBytes: this.#ports.swarm.snapshotChunkBytes,
        machine: {
          clock: loop,
          randomBytes: (length) => this.#randomBytes(length),
          makeTransport: (ports) =>
            new PeerTransport(ports, {
              listener: (own, events) =>
                new SimListener({ ports: own, network: this.#ports.network, loop }, events),
              dialer: (peer, own, onChange) =>
                new SimDialer(peer, { ports: own, network: this.#ports.network, loop }, onChange),
              every: (intervalMs, run) => loop.every(intervalMs, run),
            }),
          crash: (error) => this.#ports.broken(this, error),
        },
        limits: this.#ports.swarm.limits,
      });
      if (!loop.isAlive) return;
      running.cluster = started.cluster;
      running.driver = started.driver;
      running.meta = started.meta;
      loop.every(CLUSTER_VERSION_CHECK_MS, () =>
        this.#raiseClusterVersionIfDue(loop, started.cluster),
      );
      this.#ports.started(this);
    } catch (error) {
      if (loop.isAlive) this.#stopped(loop, error);
    }
  }

  /** Does what the application does. */
  #raiseClusterVersionIfDue(loop: ProcessLoop, cluster: ClusterNode): void {
    if (cluster.clusterVersion >= this.newestClusterVersion) return;
    const { risesAtMs } = cluster.status().level;
    // After a failure the next check tries again.
    if (risesAtMs !== undefined && risesAtMs <= loop.nowMs())
      cluster.raiseClusterVersion().catch(() => {});
  }

  /** The process has ended by itself. It is restarted, unless its data is damaged. */
  #stopped(loop: ProcessLoop, error: unknown): void {
    if (!loop.isAlive) return;
    this.crash();
    try {
      if (!(error instanceof NodeError)) throw error;
      this.isRetired = this.#ports.refused(this, error.code);
    } catch (violation) {
      this.#ports.broken(this, violation);
      return;
    }
    this.#ports.queue.after(this.#random.exponential(RESTART_MS), () => this.start());
  }

  #betweenSteps(loop: ProcessLoop): void {
    if (this.#crashIn === undefined || !loop.isAlive) return;
    this.#crashIn -= 1;
    if (this.#crashIn > 0) return;
    this.#crashDuringWrite();
  }

  #writing(loop: ProcessLoop, kinds: ReadonlySet<number>): void {
    if (this.#crashAtKind === undefined || !loop.isAlive || !kinds.has(this.#crashAtKind)) return;
    this.#crashDuringWrite();
  }

  #crashDuringWrite(): void {
    this.#ports.coverage.count('crashDuringWrites');
    this.crash();
    this.#ports.queue.after(this.#random.exponential(RESTART_MS), () => this.start());
  }

  #machineOf(loop: ProcessLoop): StateMachine {
    const { machine } = this.#ports;
    return {
      readSet: (slot, command) => machine.readSet(slot, command),
      apply: (rows, command, context) => {
        if (loop.isAlive) this.#ports.applying(this, command, context);
        return machine.apply(rows, command, context);
      },
    };
  }

  #randomBytes(length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    for (let at = 0; at < length; at += 1) bytes[at] = this.#random.next();
    return bytes;
  }
}
