// One seed of the simulation with whole nodes, on simulated machines in one thread and virtual time. Promises
// run between events in the order of their creation, so the same seed gives the same run.

import type { Operation } from '@rockpool/storage';
import { EventQueue } from '@rockpool/system/testing';
import { DATA_VERSION } from '../../../src/format/identity.ts';
import { FRAME_KIND, type FrameKind } from '../../../src/format/peer-frame.ts';
import { decodeSnapshotChunk } from '../../../src/format/snapshot-payload.ts';
import { majorityHasSpace } from '../../../src/meta/full-disks.ts';
import type { MemberNode } from '../../../src/meta/meta-records.ts';
import { voterTargetRow } from '../../../src/meta/voter-target.ts';
import { firstRows } from '../../../src/node/init-cluster.ts';
import { LogStore } from '../../../src/store/log-store.ts';
import { CoverageCounter } from '../coverage.ts';
import { FaultSchedule } from '../fault-schedule.ts';
import { Random } from '../random.ts';
import { IN_EVERY_STACK, REQUIRED_TRIES_MAX } from '../required-faults.ts';
import type { SimulationOptions, SimulationResult } from '../simulation.ts';
import { Trace } from '../trace.ts';
import { check, violationOf } from '../violation.ts';
import { openModel } from './cluster-version-model.ts';
import { DiskFaults } from './disk-faults.ts';
import { DiskNemesis } from './disk-nemesis.ts';
import { QuiescenceChecker } from './quiescence-checker.ts';
import { type Membership, SimMachine } from './sim-machine.ts';
import { SnapshotChecker } from './snapshot-checker.ts';
import { changesOf, drawPlaces, unevenness } from './spread-checker.ts';
import { StackBackups } from './stack-backups.ts';
import { StackChecks } from './stack-checks.ts';
import { StackClients } from './stack-clients.ts';
import { STACK_CLUSTER_VERSION, stackMachine } from './stack-machine.ts';
import { membersOf, StackNemesis } from './stack-nemesis.ts';
import { StackNetwork } from './stack-network.ts';
import { CLUSTER_ID, nodeOf } from './stack-nodes.ts';
import { StackOperator } from './stack-operator.ts';
import { drawStackSwarm, type StackSwarm } from './stack-swarm.ts';

const ELECTION_TICKS_MAX = 20;
/** Time limits after the faults have ended, in election timeouts of ELECTION_TICKS_MAX ticks. */
const LEADER_TIMEOUTS = 10;
/** If a disk is lost, the two remaining voters need each other and may split their votes several times. */
const FIRST_LEADER_TIMEOUTS = 20;
const CONVERGE_TIMEOUTS = 60;
const REFUSED_TIMEOUTS = 60;
const CHANGE_TIMEOUTS = 90;
const SPREAD_TIMEOUTS = 240;
const PAUSE_TIMEOUTS = 3;
/** The time in which all nodes connect and learn each other's newest batch. */
const HEARD_MS = 5_000;
/** The expensive checks run once per this many events. */
const REPLICAS_EVERY = 4_000;
const STEPS_MAX = 5_000_000;

export interface StackOptions extends SimulationOptions {
  /** Damage more disks than the cluster can tolerate. */
  readonly beyond?: boolean;
  /** Selects one kind of fault that this run must have; the kinds take turns. */
  readonly turn?: number;
}

export function runStack(options: StackOptions): Promise<SimulationResult> {
  return new StackWorld(options).run();
}

class StackWorld {
  readonly #options: StackOptions;
  readonly #queue = new EventQueue();
  readonly #coverage = new CoverageCounter();
  readonly #trace = new Trace();
  readonly #swarm: StackSwarm;
  readonly #random: Random;
  readonly #network: StackNetwork;
  readonly #machines: readonly SimMachine[];
  readonly #faultSchedule: FaultSchedule;
  readonly #checks: StackChecks;
  readonly #snapshots = new SnapshotChecker();
  readonly #quiet: QuiescenceChecker;
  readonly #clients: StackClients;
  readonly #backups: StackBackups;
  readonly #nemesis: StackNemesis;
  readonly #disks: DiskNemesis;
  readonly #operator: StackOperator;
  readonly #rows: readonly Operation[];
  readonly #touched = new Set<SimMachine>();
  #violation: SimulationResult['violation'];
  #steps = 0;

  constructor(options: StackOptions) {
    this.#options = options;
    const { seed, turn = seed, beyond = false, leftOut } = options;
    const random = new Random(seed);
    this.#random = random.fork('world');
    this.#swarm = drawStackSwarm(random.fork('swarm'), { turn, beyond });
    const swarm = this.#swarm;
    const queue = this.#queue;
    const coverage = this.#coverage;
    this.#network = new StackNetwork(swarm.network, queue, random.fork('network'), coverage, {
      sent: (from, to, kind, payload) => this.#sent(from, to, kind, payload),
      heard: (from, to, kind, payload) => {
        this.#quiet.heard(from, to, kind, payload);
        if (kind === FRAME_KIND.snapshotAnswer) this.#snapshots.answerReceived(from, to, payload);
      },
    });
    const nodes = Array.from({ length: swarm.nodes + swarm.spares }, (_, at) => nodeOf(at));
    const founders = nodes.slice(0, swarm.nodes);
    this.#rows = swarm.hasFiveVoters
      ? [...firstRows(founders, swarm.shardGroups, STACK_CLUSTER_VERSION), voterTargetRow(5)]
      : firstRows(founders, swarm.shardGroups);
    this.#machines = nodes.map((node, at) =>
      this.#machineOf(node, at < swarm.nodes ? 'member' : 'spare', random.fork(node.name)),
    );
    const machines = this.#machines;
    drawPlaces(machines, random.fork('places'), swarm.nodes);
    this.#faultSchedule = new FaultSchedule(queue, random.fork('strikes'), leftOut);
    const faultSchedule = this.#faultSchedule;
    this.#checks = new StackChecks(swarm, machines, coverage, () => queue.nowMs);
    this.#quiet = new QuiescenceChecker({ machines, groups: this.#checks.groups, swarm, coverage });
    this.#clients = new StackClients({
      swarm,
      queue,
      random: random.fork('clients'),
      coverage,
      machines,
      committedIndex: (group) => this.#checks.committedIndex(group),
      broken: (error) => this.#broken(error),
    });
    this.#backups = new StackBackups({
      queue,
      random: random.fork('backups'),
      coverage,
      machines,
      committed: () => this.#checks.groups.map((group) => this.#checks.committedIndex(group)),
      broken: (error) => this.#broken(error),
    });
    const parts = { swarm, queue, faultSchedule, network: this.#network, machines, coverage };
    this.#nemesis = new StackNemesis(parts);
    this.#disks = new DiskNemesis({ ...parts, beyond });
    this.#operator = new StackOperator({
      ...parts,
      random: random.fork('operator'),
      committedIndex: (group) => this.#checks.committedIndex(group),
      broken: (error) => this.#broken(error),
    });
    coverage.count(`nodes.${swarm.nodes}`);
    if (swarm.shardGroups === 100) coverage.count('hundredGroups');
  }

  async run(): Promise<SimulationResult> {
    try {
      await this.#fill();
      await this.#injectFaults();
      if (this.#options.beyond !== true) await this.#becomeLive();
      this.#clients.stop();
      this.#clients.checkHistory();
      this.#checks.checkReplicas();
      this.#checks.checkClients(this.#clients, await this.#checks.checkReplay(this.#rows));
    } catch (error) {
      this.#broken(error);
    }
    return {
      seed: this.#options.seed,
      steps: this.#steps,
      virtualMs: this.#queue.nowMs,
      violation: this.#violation,
      coverage: this.#coverage.all,
      traceHash: this.#trace.hash,
      injected: this.#faultSchedule.injected,
    };
  }

  #machineOf(node: MemberNode, membership: Membership, random: Random): SimMachine {
    const queue = this.#queue;
    const coverage = this.#coverage;
    const faults = new DiskFaults(this.#swarm.disk, queue, random.fork('disk'), coverage);
    return new SimMachine(
      node,
      {
        swarm: this.#swarm,
        queue,
        coverage,
        network: this.#network,
        machine: stackMachine,
        touched: (machine) => this.#touched.add(machine),
        started: (machine) => this.#checks.started(machine),
        died: (machine) => this.#network.died(machine.id),
        applying: (machine, body, context) => this.#checks.applying(machine, body, context),
        broken: (_, error) => this.#broken(error),
        refused: (machine, code) => this.#checks.refused(machine, code),
      },
      { random, faults, clusterId: CLUSTER_ID, membership },
    );
  }

  /** Writes the initial rows of each store. */
  async #fill(): Promise<void> {
    for (const { model, node, clusterId } of membersOf(this.#machines)) {
      const { id: nodeId, incarnation } = node;
      const stored = { dataVersion: DATA_VERSION, clusterId, realm: '0d'.repeat(32), nodeId };
      const store = openModel(model, this.#swarm.disk.pageRows);
      await LogStore.create(store, { ...stored, incarnation, bootNumber: 0 }, this.#rows);
    }
  }

  async #injectFaults(): Promise<void> {
    for (const machine of membersOf(this.#machines)) machine.start();
    this.#nemesis.start();
    this.#disks.start();
    this.#operator.start();
    this.#clients.start();
    this.#backups.start();
    const { kinds } = this.#swarm;
    this.#faultSchedule.every('idle', kinds.get('idle'), (lastsMs) => {
      this.#coverage.count('idlePhase');
      this.#clients.idle(true);
      this.#queue.after(lastsMs, () => this.#clients.idle(false));
    });
    this.#faultSchedule.every('clientBurst', kinds.get('clientBurst'), (_, random) => {
      const machine = random.pick(membersOf(this.#machines));
      if (machine.cluster !== undefined) this.#clients.burst(machine);
    });
    await this.#runFor(this.#options.unsafeMs ?? this.#swarm.unsafeMs);
    // A run with an explicit duration is being minimised, so no required faults are added.
    if (this.#options.unsafeMs === undefined) await this.#injectMissingFaults();
  }

  async #injectMissingFaults(): Promise<void> {
    for (const { kind, hasOccurred } of IN_EVERY_STACK) {
      if (kind === 'membership' && this.#swarm.spares === 0) continue;
      for (let tries = 0; tries < REQUIRED_TRIES_MAX && !hasOccurred(this.#coverage); tries += 1) {
        if (kind === 'membership') this.#operator.inject();
        else this.#nemesis.inject(kind);
        await this.#runFor(ELECTION_TICKS_MAX * this.#swarm.tickMs);
      }
    }
  }

  async #becomeLive(): Promise<void> {
    this.#heal();
    const timeoutMs = ELECTION_TICKS_MAX * this.#swarm.tickMs;
    await this.#runUntil(
      CONVERGE_TIMEOUTS * timeoutMs,
      'some nodes do not start after the faults have ended',
      () => this.#healthy().every(({ cluster }) => cluster !== undefined),
    );
    const past = this.#disks.lastVictim();
    if (past !== undefined) {
      await this.#runFor(HEARD_MS);
      this.#disks.lastDamage(past, this.#random);
      await this.#runUntil(
        REFUSED_TIMEOUTS * timeoutMs,
        'a node that lost data is not refused',
        () => past.isRetired,
      );
    }
    await this.#runUntil(FIRST_LEADER_TIMEOUTS * timeoutMs, 'a group has no leader', () =>
      this.#isLed(),
    );
    if (past === undefined) await this.#lastChange(CHANGE_TIMEOUTS * timeoutMs);
    this.#clients.stop();
    await this.#runFor(LEADER_TIMEOUTS * timeoutMs);
    await this.#probe(LEADER_TIMEOUTS * timeoutMs);
    const live = this.#healthy().filter(({ isUp }) => isUp);
    await this.#runUntil(
      CONVERGE_TIMEOUTS * timeoutMs,
      'the nodes do not reach the same logs and leaders',
      () => this.#checks.hasConverged(live),
    );
    // A hundred groups would take too long.
    const isSpread = this.#swarm.shardGroups < 100;
    if (isSpread) await this.#spread(live, timeoutMs);
    const changes = changesOf(live);
    const terms = this.#checks.terms(live);
    const { calm } = this.#checks;
    await this.#runFor(this.#swarm.calmTimeouts * timeoutMs);
    calm.checkTerms(terms, this.#checks.terms(live), 'in a stable cluster');
    const now = changesOf(live);
    check(!isSpread || now === changes, 'spread', () => `spread groups change: ${changes}; ${now}`);
    await this.#pauseAll(live, timeoutMs);
    calm.checkTerms(terms, this.#checks.terms(live), 'after a pause of all nodes');
    // No time at all, unless a leader is being transferred at this moment.
    await this.#runUntil(
      calm.remainingMs(timeoutMs),
      'the logs or leaders of the nodes differ again although there were no faults',
      () => this.#checks.hasConverged(live),
    );
    await this.#loseTwo(live, timeoutMs);
  }

  /** With five voters, machines die at once until two are missing. The others must go on serving. */
  async #loseTwo(live: readonly SimMachine[], timeoutMs: number): Promise<void> {
    const groups = live[0]?.cluster?.status().groups ?? [];
    if (!groups.every(({ members }) => members.voters.length === 5)) return;
    const voters = new Set(groups.flatMap(({ members }) => members.voters));
    const missing = [...voters].filter((voter) => !live.some(({ id }) => id === voter));
    const machines = [...Map.groupBy(live, ({ machineName }) => machineName).values()];
    // The target stays five while a node is away, although voters may have come to share a machine.
    const isWhole = live.length === live[0]?.meta?.nodes.length;
    const victims = this.#random.shuffled(isWhole ? machines : live.map((node) => [node]));
    for (const node of victims.slice(missing.length, 2).flat()) node.leaveDown();
    this.#coverage.count('heal.twoOfFiveLost');
    await this.#runUntil(
      FIRST_LEADER_TIMEOUTS * timeoutMs,
      'a group has no leader after the loss of two machines',
      () => this.#isLed(),
    );
    await this.#probe(LEADER_TIMEOUTS * timeoutMs);
  }

  async #spread(live: readonly SimMachine[], timeoutMs: number): Promise<void> {
    for (let timeouts = 0; ; timeouts += 1) {
      const isAgreed = this.#checks.hasConverged(live);
      const fault = isAgreed
        ? unevenness(live, this.#machines)
        : 'the logs or leaders still change';
      if (fault === undefined) return;
      check(timeouts < SPREAD_TIMEOUTS, 'spread', () => fault);
      await this.#runFor(timeoutMs);
    }
  }

  /** The operator makes one last change, which must complete. */
  async #lastChange(withinMs: number): Promise<void> {
    if (this.#swarm.spares === 0) return;
    await this.#runFor(HEARD_MS);
    const isOver = this.#operator.lastChange(this.#random);
    if (isOver === undefined) return;
    await this.#runUntil(withinMs, 'a removed node is still a member', isOver);
  }

  /**
   * Pauses all machines together, like virtual machines on one suspended host: no node misses any message.
   */
  async #pauseAll(machines: readonly SimMachine[], timeoutMs: number): Promise<void> {
    for (const { loop } of machines) loop?.pause();
    this.#queue.after(PAUSE_TIMEOUTS * timeoutMs, () => {
      for (const { loop } of machines) loop?.resume();
    });
    await this.#runFor((PAUSE_TIMEOUTS + LEADER_TIMEOUTS) * timeoutMs);
  }

  #heal(): void {
    this.#faultSchedule.end();
    this.#backups.stop();
    this.#network.heal();
    this.#clients.idle(false);
    const members = membersOf(this.#machines);
    // A spare machine may still join, and with a wrong clock it would rightly refuse to lead.
    for (const machine of this.#machines)
      if (!members.includes(machine)) machine.machineClock.heal();
    const isMinorityLost = members.some(({ damage }) => damage !== undefined);
    // With fewer founders there may still be a single voter.
    const isOneTooMany = isMinorityLost || this.#operator.isChanging || this.#swarm.nodes < 3;
    const spare = this.#swarm.healsMinority || isOneTooMany ? 0 : 1;
    for (const [at, machine] of this.#random.shuffled(members).entries()) {
      const hasStalled = machine.faults.hasStalled;
      machine.heal();
      if (at < spare) machine.leaveDown();
      // A hanging write would block the process forever, and a node that is still stopping is not restarted.
      else if (machine.cluster === undefined || machine.isStopping || hasStalled) machine.crash();
      machine.start();
    }
    if (spare > 0) this.#coverage.count('heal.minorityLeftDown');
  }

  /** Machines that can serve requests and should. */
  #healthy(): readonly SimMachine[] {
    return membersOf(this.#machines).filter(
      ({ isRetired, damage }) => !isRetired && damage === undefined,
    );
  }

  #isLed(): boolean {
    const healthy = this.#healthy();
    return this.#checks.groups.every((group) =>
      healthy.some(({ cluster }) => cluster?.isLeader(group) === true),
    );
  }

  /** One write and one read at every running node. */
  async #probe(withinMs: number): Promise<void> {
    for (const machine of this.#healthy()) {
      let answer: boolean | undefined;
      machine.loop?.enter(() => {
        this.#clients.probe(machine, 0, this.#isReadOnly()).then(
          (isServed) => {
            answer = isServed;
          },
          (error) => this.#broken(error),
        );
      });
      await this.#runUntil(
        withinMs,
        'a new write or read does not complete',
        () => answer !== undefined,
      );
      check(answer === true, 'service', () => `${machine.id} does not serve a new write and read`);
    }
  }

  /** Whether writes are refused because half of the voters have reported a full disk, and are now refused or stopped. Only an operator can change that. */
  #isReadOnly(): boolean {
    const names = new Set(this.#healthy().map(({ node }) => node.name));
    const cluster = this.#healthy().find((machine) => machine.cluster !== undefined)?.cluster;
    if (cluster === undefined) return false;
    const { full, peers, groups } = cluster.status();
    const stuck = peers.filter(({ node }) => full.includes(node.name) && !names.has(node.name));
    const { members } = groups.find(({ group }) => group === cluster.groupOf(0))!;
    return !majorityHasSpace(
      members,
      stuck.map(({ node }) => node),
    );
  }

  async #runFor(ms: number): Promise<void> {
    const untilMs = this.#queue.nowMs + ms;
    while (await this.#step(untilMs));
  }

  async #runUntil(withinMs: number, failure: string, isDone: () => boolean): Promise<void> {
    const untilMs = this.#queue.nowMs + withinMs;
    while (!isDone()) check(await this.#step(untilMs), 'convergence', () => failure);
  }

  /** Runs one event and all promises that it resolves. */
  async #step(untilMs: number): Promise<boolean> {
    if (!this.#queue.runNext(untilMs)) return false;
    await settled();
    this.#steps += 1;
    for (const machine of this.#touched) {
      this.#checks.afterEvent(machine);
      this.#quiet.afterEvent(machine);
      this.#checks.trace(machine, (...numbers) =>
        this.#trace.note(machine.id, this.#queue.nowMs, ...numbers),
      );
    }
    this.#touched.clear();
    this.#backups.afterEvent();
    if (this.#steps % REPLICAS_EVERY === 0) this.#checks.checkReplicas();
    check(this.#steps < STEPS_MAX, 'convergence', () => 'the run exceeds the limit of steps');
    if (this.#violation !== undefined) throw new Stopped();
    return true;
  }

  #sent(from: string, to: string, kind: FrameKind, payload: Uint8Array): void {
    const sender = this.#machines.find(({ id }) => id === from);
    if (sender === undefined) return;
    if (kind === FRAME_KIND.snapshotChunk) {
      this.#coverage.count('raft.snapshotSent');
      this.#coverage.count('logCompacted');
      const chunk = decodeSnapshotChunk(payload);
      if (chunk !== undefined) {
        this.#nemesis.snapshotChunk(from, to, chunk);
        this.#snapshots.chunkSent(from, to, chunk);
      }
    }
    this.#checks.sent(sender, to, kind, payload);
  }

  #broken(error: unknown): void {
    if (error instanceof Stopped) return;
    this.#violation ??= violationOf(error);
  }
}

/** Ends the run; the violation is already recorded. */
class Stopped extends Error {}

/** Waits until all promises that need no further event have resolved. */
async function settled(): Promise<void> {
  await undefined;
  await new Promise<void>((resolve) => process.nextTick(resolve));
}
