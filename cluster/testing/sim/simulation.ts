// One seed is one run: a cluster of simulated processes in virtual time. In the first phase faults occur and
// safety is checked after every step; in the second phase the faults end and the cluster must work again.

import { EventQueue } from '@rockpool/system/testing';
import { EMPTY_CONFIGURATION, isMember } from '../../src/core/configuration.ts';
import type { Entry, NodeId } from '../../src/core/entry.ts';
import type { ConfirmedRead } from '../../src/core/types.ts';
import { Checker } from './checker.ts';
import { Clients } from './clients.ts';
import { ConductChecker } from './conduct-checker.ts';
import { type Coverage, CoverageCounter } from './coverage.ts';
import { firstState } from './disk.ts';
import { FaultSchedule, type InjectedFault, type LeftOut } from './fault-schedule.ts';
import { LastFault } from './last-fault.ts';
import { MembershipChecker } from './membership-checker.ts';
import { Nemesis, type NemesisDeps } from './nemesis.ts';
import { SimNetwork } from './network.ts';
import { type ProcessDeps, type SimMessage, SimProcess } from './process.ts';
import { PromiseChecker } from './promise-checker.ts';
import { isQuorum } from './quorums.ts';
import { Random } from './random.ts';
import { Readers } from './readers.ts';
import { IN_EVERY_RUN, REQUIRED_TRIES_MAX } from './required-faults.ts';
import { drawSwarm, leaveOut, type Swarm } from './swarm.ts';
import { Trace } from './trace.ts';
import { Traffic } from './traffic.ts';
import { check, type FoundViolation, violationOf } from './violation.ts';

export interface SimulationOptions {
  readonly seed: number;
  /** Duration of the faulty phase in virtual time. */
  readonly unsafeMs?: number;
  /** Faults to omit in this run; used to minimise a failure. */
  readonly leftOut?: LeftOut;
}

export interface SimulationResult {
  readonly seed: number;
  readonly steps: number;
  readonly virtualMs: number;
  readonly violation: FoundViolation | undefined;
  readonly coverage: Coverage;
  /** Equal for equal seeds. */
  readonly traceHash: string;
  /** The faults that occurred, in order. */
  readonly injected: readonly InjectedFault[];
}

/** In ticks of the seed, so that slow clusters get as many events as fast ones. */
const UNSAFE_TICKS = 2_350;
/**
 * Limits after the faults have ended, in election timeouts: until there is a leader, and until all nodes have
 * caught up.
 */
const FIRST_LEADER_TIMEOUTS = 10;
const LEADER_TIMEOUTS = 20;
const CONVERGE_TIMEOUTS = 200;
const LAST_FAULT_TIMEOUTS = 4;
const REPLACE_TIMEOUTS = 10;
/**
 * In a stable cluster the leader must not change for this long: 40 of the shortest election timeouts, in
 * every tenth seed 100.
 */
const CALM_TIMEOUTS = 20;
const LONG_CALM_TIMEOUTS = 50;
const LONG_CALM_EVERY = 10;
const STEPS_MAX = 2_000_000;
/** Runs one seed. A violation is returned as a result, not thrown. */
export function runSimulation(options: SimulationOptions): SimulationResult {
  return new Simulation(options).run();
}

class Simulation implements ProcessDeps {
  readonly swarm: Swarm;
  readonly queue = new EventQueue();
  readonly coverage = new CoverageCounter();
  readonly #options: SimulationOptions;
  readonly #random: Random;
  readonly #trace = new Trace();
  readonly #processes: readonly SimProcess[];
  readonly #byId: ReadonlyMap<NodeId, SimProcess>;
  readonly #network: SimNetwork;
  readonly #faultSchedule: FaultSchedule;
  readonly #nemesisDeps: NemesisDeps;
  readonly #nemesis: Nemesis;
  readonly #clients: Clients;
  readonly #checker: Checker;
  readonly #conduct: ConductChecker;
  readonly #readers: Readers;
  readonly #traffic: Traffic;
  readonly #promises = new PromiseChecker();
  #steps = 0;

  constructor(options: SimulationOptions) {
    this.#options = options;
    const random = new Random(options.seed);
    this.#random = random.fork('after');
    this.swarm = leaveOut(drawSwarm(random.fork('swarm')), options.leftOut?.kinds ?? []);
    const { swarm, queue, coverage } = this;
    const ids = Array.from({ length: swarm.nodes }, (_, at) => `node${at + 1}`);
    const first = firstState(ids);
    const spares = Array.from({ length: swarm.spares }, (_, at) => `spare${at + 1}`);
    this.#processes = [
      ...ids.map((id) => new SimProcess(id, first, this, random.fork(id))),
      ...spares.map((id) => new SimProcess(id, firstState([]), this, random.fork(id))),
    ];
    this.#byId = new Map(this.#processes.map((process) => [process.id, process]));
    this.#network = new SimNetwork(swarm, queue, random.fork('network'), coverage, (message) => {
      this.#byId.get(message.to)?.receive(message);
    });
    this.#faultSchedule = new FaultSchedule(queue, random.fork('strikes'), options.leftOut);
    this.#nemesisDeps = {
      swarm,
      queue,
      faultSchedule: this.#faultSchedule,
      random: random.fork('nemesis'),
      network: this.#network,
      processes: this.#processes,
      coverage,
    };
    this.#nemesis = new Nemesis(this.#nemesisDeps);
    const membership = new MembershipChecker(this.#promises, coverage);
    this.#clients = new Clients(swarm, random.fork('values'), coverage);
    this.#checker = new Checker({
      processes: this.#processes,
      limits: swarm.limits,
      first,
      membership,
    });
    this.#conduct = new ConductChecker(this.#processes, swarm);
    this.#readers = new Readers(this.#checker, coverage);
    this.#traffic = new Traffic({
      swarm,
      queue,
      random: random.fork('traffic'),
      coverage,
      processes: this.#processes,
      leading: () => this.#leading(),
      clients: this.#clients,
      readers: this.#readers,
    });
    coverage.count(`nodes.${swarm.nodes}`);
  }

  run(): SimulationResult {
    let violation: SimulationResult['violation'];
    try {
      this.#injectFaults();
      this.#becomeLive();
      this.#clients.checkHistory(this.#checker);
    } catch (error) {
      violation = violationOf(error);
    }
    return {
      seed: this.#options.seed,
      steps: this.#steps,
      virtualMs: this.queue.nowMs,
      violation,
      coverage: this.coverage.all,
      traceHash: this.#trace.hash,
      injected: this.#faultSchedule.injected,
    };
  }

  send(from: SimProcess, message: SimMessage): void {
    this.#promises.sent(from.id, from.disk, message);
    if (message.kind === 'appendRejected') this.coverage.count('raft.appendRejected');
    this.#trace.note(message.kind, this.queue.nowMs, message.term, this.#numberOf(from));
    this.#network.send(message);
  }

  received(process: SimProcess, message: SimMessage): void {
    this.#conduct.received(process, message);
  }

  ticked(process: SimProcess): void {
    this.#conduct.ticked(process);
  }

  handled(process: SimProcess): void {
    this.#checker.afterStep(process);
    this.#conduct.afterStep(process);
    const status = process.status;
    if (status === undefined) return;
    const { term, commit, lastIndex } = status;
    if (status.leader !== undefined && this.#readers.isNew(process)) {
      this.queue.after(0, () => {
        if (this.#readers.askAgain(process)) this.#network.restarted(process.id);
      });
    }
    this.#trace.note(status.role, this.#numberOf(process), term, commit, lastIndex);
  }

  installed(process: SimProcess): void {
    this.#checker.stateOf(process);
  }

  apply(process: SimProcess, entries: readonly Entry[]): void {
    this.#checker.applied(process, entries);
    this.#clients.applied(process, entries);
  }

  readConfirmed(process: SimProcess, read: ConfirmedRead): void {
    this.#readers.confirmed(process, read);
  }

  readFailed(process: SimProcess, read: number): void {
    this.#readers.failed(process, read);
  }

  lostConnection(process: SimProcess, node: NodeId): void {
    this.#conduct.lostConnection(process, node);
  }

  leaderElected(process: SimProcess): void {
    this.#conduct.elected(process);
    // The former leader does not know its successor yet; reads that it answers now must not be stale.
    if (this.#leading().length > 1) this.#traffic.rush();
    this.#nemesis.leaderElected(process);
  }

  #injectFaults(): void {
    for (const process of this.#processes) process.start();
    this.#nemesis.start();
    this.#traffic.start();
    this.#runFor(this.#options.unsafeMs ?? UNSAFE_TICKS * this.swarm.tickMs);
    // A run with an explicit duration is being minimised, so no required faults are added.
    if (this.#options.unsafeMs === undefined) this.#injectMissingFaults();
  }

  #injectMissingFaults(): void {
    const { tickMs, electionTicks } = this.swarm;
    for (const { kind, hasOccurred } of IN_EVERY_RUN) {
      for (let tries = 0; tries < REQUIRED_TRIES_MAX && !hasOccurred(this.coverage); tries += 1) {
        this.#nemesis.inject(kind);
        this.#runFor(tickMs * electionTicks);
      }
    }
  }

  /** Returns the nodes that should stay down afterwards. */
  #injectLastFault(withinMs: number): readonly SimProcess[] {
    const leader = this.#leader();
    if (!this.swarm.hasLastFault || leader === undefined) return [];
    const lastFault = new LastFault(leader, this.#nemesisDeps, this.#clients);
    const untilMs = this.queue.nowMs + withinMs;
    while (!lastFault.isDue && this.queue.runNext(untilMs)) this.#count();
    return lastFault.victims;
  }

  #becomeLive(): void {
    const timeoutMs = 2 * this.swarm.tickMs * this.swarm.electionTicks;
    const victims = this.#injectLastFault(LAST_FAULT_TIMEOUTS * timeoutMs);
    this.#traffic.stop();
    this.#nemesis.heal(victims);
    // Old messages may still arrive, and a lost write may still be pending.
    this.#runUntil(FIRST_LEADER_TIMEOUTS * timeoutMs, 'no leader after the faults have ended', () =>
      this.#hasLeader(),
    );
    this.#runFor(LEADER_TIMEOUTS * timeoutMs);
    let value: number | undefined;
    this.#runUntil(LEADER_TIMEOUTS * timeoutMs, 'a new write is not accepted', () => {
      const leader = this.#leader();
      value ??= leader && this.#clients.propose(leader);
      return value !== undefined;
    });
    this.#runUntil(
      CONVERGE_TIMEOUTS * timeoutMs,
      'the nodes do not reach the same log and leader',
      () => this.#hasConverged(),
    );
    this.#runUntil(LEADER_TIMEOUTS * timeoutMs, 'a joint configuration does not end', () => {
      return this.#leader()?.status?.configuration.outgoing.length === 0;
    });
    this.#readOnce(LEADER_TIMEOUTS * timeoutMs);
    const term = this.#leader()?.raft?.term;
    const isLong = this.#options.seed % LONG_CALM_EVERY === 1;
    this.#runFor((isLong ? LONG_CALM_TIMEOUTS : CALM_TIMEOUTS) * timeoutMs);
    const isCalm = term !== undefined && this.#leader()?.raft?.term === term;
    check(isCalm, 'liveness', () => 'the leader changed although there were no faults');
    check(
      this.#hasConverged(),
      'liveness',
      () => 'the logs or leaders of the nodes differ again although there were no faults',
    );
    this.#replaceLeader(REPLACE_TIMEOUTS * timeoutMs);
  }

  /**
   * Kills the leader of a stable cluster: if enough other nodes remain, there must soon be another leader.
   */
  #replaceLeader(withinMs: number): void {
    const leader = this.#leader();
    const configuration = leader?.status?.configuration ?? EMPTY_CONFIGURATION;
    const isUp = (id: NodeId): boolean =>
      id !== leader?.id && this.#byId.get(id)?.raft !== undefined;
    if (leader === undefined || !isQuorum(configuration, isUp)) return;
    leader.crash();
    this.#runUntil(withinMs, 'a dead leader is not replaced', () => this.#hasLeader());
  }

  #runFor(ms: number): void {
    const untilMs = this.queue.nowMs + ms;
    while (this.queue.runNext(untilMs)) this.#count();
  }

  #runUntil(withinMs: number, failure: string, isDone: () => boolean): void {
    const untilMs = this.queue.nowMs + withinMs;
    while (!isDone()) {
      check(this.queue.runNext(untilMs), 'liveness', () => failure);
      this.#count();
    }
  }

  #count(): void {
    this.#steps += 1;
    check(this.#steps < STEPS_MAX, 'liveness', () => 'the run exceeds the limit of steps');
  }

  /** In a cluster without faults a read at any running process must succeed. */
  #readOnce(withinMs: number): void {
    const process = this.#random.pick(this.#liveMembers());
    const before = this.#readers.confirmedCount;
    this.#runUntil(withinMs, 'a new read is not confirmed', () => {
      if (this.#readers.confirmedCount > before) return true;
      if (!this.#readers.isWaiting(process)) this.#readers.read(process);
      return false;
    });
  }

  /** All nodes that believe they lead. */
  #leading(): readonly SimProcess[] {
    return this.#processes.filter(({ raft, isPaused }) => !isPaused && raft?.role === 'leader');
  }

  #leader(): SimProcess | undefined {
    const termOf = ({ raft }: SimProcess): number => raft?.term ?? 0;
    return this.#leading().toSorted((x, y) => termOf(y) - termOf(x))[0];
  }

  #hasLeader(): boolean {
    return this.#leader() !== undefined;
  }

  #hasConverged(): boolean {
    const { committedIndex } = this.#checker;
    const leader = this.#leader()?.id;
    return this.#liveMembers().every(({ status }) => {
      if (status === undefined) return true;
      const { applied, lastIndex, leader: known } = status;
      return applied === committedIndex && lastIndex === committedIndex && known === leader;
    });
  }

  /** The current members that are running. */
  #liveMembers(): readonly SimProcess[] {
    const configuration = this.#leader()?.status?.configuration;
    return this.#processes.filter(
      ({ id, raft }) => raft !== undefined && isMember(configuration ?? EMPTY_CONFIGURATION, id),
    );
  }

  #numberOf(process: SimProcess): number {
    return this.#processes.indexOf(process);
  }
}
