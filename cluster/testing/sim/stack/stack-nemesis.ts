// Injects faults into the network and the processes of the simulation with whole nodes. Disk faults are in
// disk-nemesis.ts.

import type { EventQueue } from '@rockpool/system/testing';
import type { SnapshotChunk } from '../../../src/format/snapshot-payload.ts';
import { KEY_KIND } from '../../../src/format/store-key.ts';
import { FIRST_CLUSTER_VERSION } from '../../../src/meta/meta-records.ts';
import type { CoverageCounter } from '../coverage.ts';
import type { FaultSchedule } from '../fault-schedule.ts';
import type { Random } from '../random.ts';
import type { RequiredStackKind } from '../required-faults.ts';
import { check } from '../violation.ts';
import { forgeFrame } from './forged-frames.ts';
import type { SimMachine } from './sim-machine.ts';
import { STACK_CLUSTER_VERSION } from './stack-machine.ts';
import type { StackNetwork } from './stack-network.ts';
import type { StackKind, StackSwarm } from './stack-swarm.ts';

const CLOCK_JUMP_MS_MAX = 60_000;
const LEADER_BIAS = 0.5;
const DISK_STEPS_MAX = 60;
/** The probability of interrupting a snapshot at any of its chunks, and at the last one. */
const SNAPSHOT_CUT = 0.2;
const SNAPSHOT_END_CUT = 0.4;
/** For one random draw: below the first the sender steps down, below the second it transfers its leadership, else a node crashes. */
const SNAPSHOT_STEP_DOWN = 0.5;
const SNAPSHOT_HANDED_OVER = 0.7;
const MOVED_PORTS = 1_000;
const SLOW_START_MS = 8_000;
const RESTART_LASTS_MS = 500;
const WRITTEN_KINDS = Object.values(KEY_KIND);

export interface NemesisDeps {
  readonly swarm: StackSwarm;
  readonly queue: EventQueue;
  readonly faultSchedule: FaultSchedule;
  readonly network: StackNetwork;
  readonly machines: readonly SimMachine[];
  readonly coverage: CoverageCounter;
}

/** Machines that are currently members of the cluster. */
export function membersOf(machines: readonly SimMachine[]): readonly SimMachine[] {
  return machines.filter(({ isMember }) => isMember);
}

export class StackNemesis {
  readonly #deps: NemesisDeps;
  #moves = 0;

  constructor(deps: NemesisDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#startNetwork();
    this.#startProcesses();
    this.#startClocks();
  }

  /** Triggers one more fault of this kind now. */
  inject(kind: Exclude<RequiredStackKind, 'membership'>): void {
    this.#deps.faultSchedule.once(kind, (random) => {
      if (kind === 'transfer') this.#transferAll(random);
      else this.#restart(this.#victim(random), RESTART_LASTS_MS);
    });
  }

  /**
   * Interrupts a snapshot: the receiver or the sender crashes, or another node becomes leader, or the same
   * one leads again in a later term.
   */
  snapshotChunk(from: string, to: string, { isLast }: SnapshotChunk): void {
    const { swarm, faultSchedule, machines, coverage } = this.#deps;
    if (!swarm.kinds.has('cutSnapshot')) return;
    faultSchedule.once('cutSnapshot', (random) => {
      if (!random.chance(isLast ? SNAPSHOT_END_CUT : SNAPSHOT_CUT)) return;
      const sender = machines.find(({ id }) => id === from);
      const receiver = machines.find(({ id }) => id === to);
      if (sender === undefined || receiver === undefined) return;
      const draw = random.unit();
      if (draw < SNAPSHOT_STEP_DOWN) {
        faultSchedule.later(0, () => this.#loseLeadership(sender, receiver, random));
        return;
      }
      if (draw < SNAPSHOT_HANDED_OVER) {
        faultSchedule.later(0, () => this.#transfer(sender, random));
        return;
      }
      const victim = random.chance(0.5) ? sender : receiver;
      coverage.count('crashDuringSnapshot');
      victim.crashAfter(random.between(1, DISK_STEPS_MAX));
      this.#startLater(victim, random.exponential(2_000));
    });
  }

  /**
   * The sender steps down and then leads again in a later term with the same state. For this it is isolated
   * for a while; no other node can win meanwhile, because the receiver lacks entries and the others are
   * paused until the new term has begun. The receiver then has a part of the snapshot, or all of it but with
   * the last write still pending on a slow disk.
   */
  #loseLeadership(sender: SimMachine, receiver: SimMachine, random: Random): void {
    const { machines, network, faultSchedule, coverage } = this.#deps;
    const [cutAfterMs, cutMs] = [random.rate(10, 200), random.rate(800, 2_500)];
    const others = membersOf(machines).filter((each) => each !== sender && each !== receiver);
    const pauseMs = cutAfterMs + cutMs + random.rate(3_000, 7_000);
    for (const { loop } of others) if (this.#pause(loop, pauseMs)) coverage.count('longPause');
    if (random.chance(0.5)) receiver.faults.delayNext(cutAfterMs + cutMs + random.rate(0, 4_000));
    const isBrokenOff = random.chance(0.5);
    faultSchedule.later(cutAfterMs, () => {
      coverage.count('leaderIsolated');
      for (const [from, to] of [
        [sender.id, receiver.id],
        [receiver.id, sender.id],
      ] as const) {
        if (isBrokenOff) network.breakOff(from, to);
        else network.cut(from, to);
      }
    });
    faultSchedule.later(cutAfterMs + cutMs, () => {
      network.healLink(sender.id, receiver.id);
      network.healLink(receiver.id, sender.id);
    });
  }

  #every(kind: StackKind, inject: (lastsMs: number, random: Random) => void): void {
    this.#deps.faultSchedule.every(kind, this.#deps.swarm.kinds.get(kind), inject);
  }

  #startNetwork(): void {
    const { network, machines, coverage, faultSchedule } = this.#deps;
    const ids = (): readonly string[] => membersOf(machines).map(({ id }) => id);
    const heals = (lastsMs: number): void =>
      faultSchedule.later(lastsMs, () => network.healLinks());
    const cutBoth = (a: string, b: string): void => {
      network.cut(a, b);
      network.cut(b, a);
    };
    this.#every('partition', (lastsMs, random) => {
      const [lone, ...others] = random.shuffled(ids());
      for (const other of others) cutBoth(lone ?? '', other);
      coverage.count('partition');
      heals(lastsMs);
    });
    this.#every('oneWay', (lastsMs, random) => {
      const [lone = '', ...others] = random.shuffled(ids());
      const onlySends = random.chance(0.5);
      const isBrokenOff = random.chance(0.5);
      for (const other of others) {
        const [from, to] = onlySends ? [other, lone] : [lone, other];
        if (isBrokenOff) network.breakOff(from, to);
        else network.cut(from, to);
      }
      coverage.count('oneWayLink');
      heals(lastsMs);
    });
    this.#every('bridge', (lastsMs, random) => {
      const [a = '', b = ''] = random.shuffled(ids());
      cutBoth(a, b);
      coverage.count('partitionWithBridge');
      heals(lastsMs);
    });
    this.#every('isolate', (lastsMs) => {
      const leader = this.#leader();
      if (leader === undefined) return;
      for (const other of ids()) if (other !== leader.id) cutBoth(leader.id, other);
      coverage.count('leaderIsolated');
      heals(lastsMs);
    });
    this.#every('flapping', (lastsMs, random) => {
      const [a = '', b = ''] = random.shuffled(ids());
      coverage.count('intermittentLink');
      for (let atMs = 0; atMs < lastsMs; atMs += random.rate(20, 400)) {
        faultSchedule.later(atMs, () => cutBoth(a, b));
        faultSchedule.later(atMs + random.rate(10, 200), () => network.healLinks());
      }
      heals(lastsMs + 400);
    });
    this.#every('clog', (lastsMs, random) => {
      const [a = '', b = ''] = random.shuffled(ids());
      network.cut(a, b);
      faultSchedule.later(lastsMs, () => network.healLink(a, b));
    });
    this.#every('reset', (_, random) => {
      const [a = '', b = ''] = random.shuffled(ids());
      if (network.reset(a, b)) coverage.count('connectionReset');
    });
    this.#every('forged', (_, random) => this.#forge(random));
  }

  /** Sends frames with a member's key from a node that is not that member. */
  #forge(random: Random): void {
    const [from, to] = random.shuffled(membersOf(this.#deps.machines));
    if (from === undefined || to?.cluster === undefined) return;
    const before = JSON.stringify(to.cluster.status().groups);
    const code = this.#deps.network.forge(from.id, to.id, forgeFrame(from, to, random));
    if (code === 'away') return;
    this.#deps.coverage.count('foreignFrame');
    check(code !== undefined, 'foreignFrames', () => `${to.id} accepts a forged frame`);
    const after = JSON.stringify(to.cluster.status().groups);
    check(after === before, 'foreignFrames', () => `a forged frame changed the state of ${to.id}`);
  }

  #startProcesses(): void {
    const { machines, coverage, faultSchedule } = this.#deps;
    this.#every('crash', (lastsMs, random) => {
      const victim = this.#victim(random);
      if (!victim.isUp) return;
      coverage.count('crash');
      victim.crash();
      const isSlow = random.chance(0.3);
      if (isSlow) coverage.count('slowStart');
      const slowMs = isSlow ? random.rate(500, SLOW_START_MS) : 0;
      faultSchedule.later(lastsMs, () => victim.start(slowMs));
    });
    this.#every('crashAtOperation', (_, random) => {
      this.#victim(random).crashAfter(random.between(1, DISK_STEPS_MAX));
    });
    // Every kind of record is equally likely, because a random crash would rarely hit the rare kinds.
    this.#every('crashAtWrite', (_, random) => {
      this.#victim(random).crashAtWrite(random.pick(WRITTEN_KINDS));
    });
    this.#every('crashLoop', (lastsMs, random) => {
      const victim = this.#victim(random);
      coverage.count('repeatedCrashes');
      const times = random.between(3, 8);
      for (let time = 0; time < times; time += 1) {
        faultSchedule.later(time * lastsMs, () => victim.crash());
        faultSchedule.later((time + random.rate(0.1, 0.9)) * lastsMs, () => victim.start());
      }
      this.#startLater(victim, (times + 1) * lastsMs);
    });
    this.#every('powerLoss', (lastsMs, random) => {
      coverage.count('powerLoss');
      for (const machine of membersOf(machines)) {
        machine.losePower();
        this.#startLater(machine, lastsMs * random.rate(0.5, 1.5));
      }
    });
    const pauses = (kind: StackKind, key: 'longPause' | 'eventLoopStall') =>
      this.#every(kind, (lastsMs, random) => {
        if (this.#pause(this.#victim(random).loop, lastsMs)) coverage.count(key);
      });
    pauses('pause', 'longPause');
    pauses('stall', 'eventLoopStall');
    this.#every('restart', (lastsMs, random) => this.#restart(this.#victim(random), lastsMs));
    this.#every('otherVersion', (lastsMs, random) => {
      const victim = this.#victim(random);
      victim.newestClusterVersion =
        victim.newestClusterVersion === FIRST_CLUSTER_VERSION
          ? STACK_CLUSTER_VERSION
          : FIRST_CLUSTER_VERSION;
      coverage.count('ruleVersionChange');
      this.#restart(victim, lastsMs);
    });
    this.#every('move', (lastsMs, random) => {
      const members = membersOf(machines);
      const victim = random.pick(members);
      // If two nodes moved before any peer knew the first new address, they could not find each other.
      if (members.length === 1 || !this.#knowAllAddresses()) return;
      this.#moves += 1;
      victim.address = `10.0.0.${machines.indexOf(victim) + 1}:${MOVED_PORTS + this.#moves}`;
      coverage.count('addressChange');
      this.#restart(victim, lastsMs);
    });
    this.#every('transfer', (_, random) => this.#transferAll(random));
  }

  #transferAll(random: Random): void {
    this.#deps.coverage.count('leadershipTransfer');
    for (const machine of this.#deps.machines) this.#transfer(machine, random);
  }

  #startClocks(): void {
    const { machines, coverage, faultSchedule } = this.#deps;
    this.#every('tickBurst', (_, random) => {
      const victim = random.pick(membersOf(machines));
      if (victim.loop === undefined || !victim.isUp || victim.isPaused) return;
      coverage.count('manyTicksAtOnce');
      const times = random.between(2, 25);
      // A whole election timeout passes at once: the node campaigns although its leader is running.
      if (times >= 20) coverage.count('unnecessaryElection');
      victim.loop.burst(times);
    });
    this.#every('clockJump', (_, random) => {
      const byMs = random.rate(-CLOCK_JUMP_MS_MAX, CLOCK_JUMP_MS_MAX);
      coverage.count(byMs > 0 ? 'clockJumpsForward' : 'clockJumpsBack');
      random.pick(machines).machineClock.offsetMs += byMs;
    });
    this.#every('clockFreeze', (lastsMs, random) => {
      const { machineClock } = random.pick(machines);
      coverage.count('clockStops');
      machineClock.freeze();
      faultSchedule.later(lastsMs, () => machineClock.thaw());
    });
  }

  #knowAllAddresses(): boolean {
    const machines = membersOf(this.#deps.machines);
    return machines.every(({ cluster }) => {
      const status = cluster?.status();
      if (status === undefined) return false;
      const known = [status.self, ...status.peers.map(({ node }) => node)];
      return known.every((node) =>
        machines.some(({ id, address }) => id === node.id && address === node.peerAddress),
      );
    });
  }

  /** False if there is no running process. */
  #pause(loop: SimMachine['loop'], lastsMs: number): boolean {
    if (loop === undefined || !loop.isAlive || loop.isPaused) return false;
    loop.pause();
    // Also after the faulty phase: a process that hangs forever would be a different fault.
    this.#deps.queue.after(lastsMs, () => loop.resume());
    return true;
  }

  #restart(victim: SimMachine, lastsMs: number): void {
    victim.stop((unanswered) => {
      this.#deps.coverage.count('restart.graceful');
      check(
        unanswered === 0,
        'pendingPromise',
        () => `${victim.id} stopped with ${unanswered} unanswered calls`,
      );
      this.#startLater(victim, lastsMs);
    });
    // A node that does not stop in time is killed.
    this.#deps.faultSchedule.later(10_000, () => {
      if (victim.cluster === undefined && victim.isUp) victim.crash();
      victim.start();
    });
  }

  #startLater(victim: SimMachine, delayMs: number): void {
    this.#deps.faultSchedule.later(delayMs, () => victim.start());
  }

  #transfer(machine: SimMachine, random: Random): void {
    const { driver, cluster, loop } = machine;
    if (driver === undefined || cluster === undefined || loop?.isPaused === true) return;
    loop?.enter(() => {
      for (const group of cluster.groups) {
        if (!cluster.isLeader(group) || !random.chance(0.5)) continue;
        driver.member(group)?.raft.transfer(random.pick(membersOf(this.#deps.machines)).id);
        driver.wake(group);
      }
    });
  }

  #leader(): SimMachine | undefined {
    return this.#deps.machines.find(({ cluster }) => cluster?.isLeader(1) === true);
  }

  /** Prefers leaders, because their failure has the most effect. */
  #victim(random: Random): SimMachine {
    const leader = this.#leader();
    const isLeader = random.chance(LEADER_BIAS);
    const other = random.pick(membersOf(this.#deps.machines));
    return isLeader && leader !== undefined ? leader : other;
  }
}
