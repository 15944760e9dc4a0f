// Injects faults at the rates of the swarm: crashes, power failures, pauses and clock jumps; also an operator
// who transfers leadership. Links are in link-nemesis.ts, members in membership-nemesis.ts.

import type { EventQueue } from '@rockpool/system/testing';
import { type LinkDeps, LinkNemesis } from './link-nemesis.ts';
import { MembershipNemesis } from './membership-nemesis.ts';
import type { SimProcess } from './process.ts';
import { isQuorum } from './quorums.ts';
import type { Random } from './random.ts';
import type { RequiredKind } from './required-faults.ts';
import type { Kind } from './swarm.ts';

const CLOCK_JUMP_MS_MAX = 60_000;
const LEADER_BIAS = 0.5;
const CRASH_LASTS_MS = 1_500;
/** The probability that a new leader is asked for a membership change at once, and the maximum delay. */
const CHANGE_AT_ONCE = 0.4;
const CHANGE_AFTER_MS = 15;
/** The probability that a leader fails right after it has begun a change, and the maximum delay. */
const CHANGE_CUT_SHORT = 0.3;
const CHANGE_LASTS_MS = 80;
/**
 * The probability that a leader that transfers its leadership stops receiving messages when its successor
 * campaigns.
 */
const DEAF_AFTER_TRANSFER = 0.2;
const DEAF_AFTER_MS = 40;
/** The probability that the others notice a crash at once, because the kernel closes the connections. */
const NOTICED_CHANCE = 0.5;

export interface NemesisDeps extends LinkDeps {
  readonly queue: EventQueue;
  /** Random numbers for the end of the faults. */
  readonly random: Random;
}

export class Nemesis {
  readonly #deps: NemesisDeps;
  readonly #links: LinkNemesis;
  readonly #membership: MembershipNemesis;

  constructor(deps: NemesisDeps) {
    this.#deps = deps;
    this.#links = new LinkNemesis(deps);
    this.#membership = new MembershipNemesis(deps.processes, deps.coverage);
  }

  start(): void {
    this.#links.start();
    this.#every('crash', (lastsMs, random) => this.#crash(lastsMs, random));
    this.#every('crashLoop', (lastsMs, random) => this.#crashAgain(lastsMs, random));
    this.#every('powerLoss', (lastsMs, random) => this.#losePower(lastsMs, random));
    this.#every('pause', (lastsMs, random) => this.#pause(lastsMs, random));
    this.#every('transfer', (_, random) => this.#transfer(random));
    this.#every('membership', (_, random) => this.#changeMembers(random));
    this.#every('clockJump', (_, random) => this.#jumpClock(random));
  }

  /** Triggers one more fault of this kind now. */
  inject(kind: RequiredKind): void {
    this.#deps.faultSchedule.once(kind, (random) => {
      if (kind === 'crash') this.#crash(random.exponential(CRASH_LASTS_MS), random);
      else if (kind === 'transfer') this.#transfer(random);
      else this.#changeMembers(random);
    });
  }

  /** Ends all faults. A minority may stay down for good: the victims, if there are any. */
  heal(victims: readonly SimProcess[]): void {
    const { swarm, faultSchedule, network, processes, coverage, random } = this.#deps;
    faultSchedule.end();
    network.heal();
    const isAllUp = swarm.healsMinority && victims.length === 0;
    const down = isAllUp ? new Set() : this.#dispensable(victims);
    for (const process of random.shuffled(processes)) {
      process.healDisk();
      if (process.isPaused) process.resume();
      if (down.has(process)) {
        if (process.raft !== undefined) process.crash();
      } else if (process.raft === undefined) {
        process.start();
      }
    }
    if (down.size > 0) coverage.count('heal.minorityLeftDown');
  }

  /**
   * Ends the term of a new leader early, by a crash or by leaving it only some followers. Several such
   * leaders produce logs that differ (thesis figures 3.7 and 3.8).
   */
  leaderElected(leader: SimProcess): void {
    const { swarm, faultSchedule, processes, coverage } = this.#deps;
    const { shortReign } = swarm;
    if (swarm.kinds.has('membership')) this.#changeAtOnce();
    if (shortReign === undefined) return;
    faultSchedule.once('shortReign', (random) => {
      if (!random.chance(shortReign.chance)) return;
      coverage.count('fault.shortReign');
      faultSchedule.later(random.exponential(shortReign.afterMeanMs), () => {
        if (leader.raft === undefined) return;
        const lastsMs = random.exponential(shortReign.lastsMs);
        if (random.chance(shortReign.crash)) {
          this.#crashOne(leader, lastsMs);
          return;
        }
        const others = random.shuffled(processes).filter((other) => other !== leader);
        const kept = random.between(0, Math.floor(others.length / 2));
        const lost = others.slice(kept).map(({ id }) => id);
        this.#links.cutOff(leader.id, lost, lastsMs);
      });
    });
  }

  /**
   * Requests a change before the new leader has committed anything, and while the former leader does not know
   * of it.
   */
  #changeAtOnce(): void {
    const { faultSchedule } = this.#deps;
    faultSchedule.once('membership', (random) => {
      if (!random.chance(CHANGE_AT_ONCE)) return;
      faultSchedule.later(random.exponential(CHANGE_AFTER_MS), () => this.#changeMembers(random));
    });
  }

  /** A change is most delicate right after it began, so the leader may then crash or become isolated. */
  #changeMembers(random: Random): void {
    const { faultSchedule, processes } = this.#deps;
    for (const leader of this.#membership.inject(random)) {
      if (!random.chance(CHANGE_CUT_SHORT)) continue;
      const lastsMs = random.rate(300, 3_000);
      const others = processes.filter((other) => other !== leader).map(({ id }) => id);
      const isCrash = random.chance(0.5);
      faultSchedule.later(random.exponential(CHANGE_LASTS_MS), () => {
        if (isCrash) this.#crashOne(leader, lastsMs);
        else this.#links.cutOff(leader.id, others, lastsMs);
      });
    }
  }

  /** As many nodes as can stay down while every possible configuration still has a quorum. */
  #dispensable(victims: readonly SimProcess[]): ReadonlySet<SimProcess> {
    const { processes, random } = this.#deps;
    const possible = processes.flatMap(({ disk, status }) => {
      const { base, entries } = disk.log;
      const inLog = [base, ...entries].flatMap(({ configuration }) => configuration ?? []);
      return status === undefined ? inLog : [...inLog, status.configuration];
    });
    const down = new Set<SimProcess>();
    const candidates = victims.length > 0 ? victims : processes;
    for (const process of random.shuffled(candidates)) {
      const isUp = (id: string): boolean =>
        id !== process.id && ![...down].some((other) => other.id === id);
      if (possible.every((configuration) => isQuorum(configuration, isUp))) down.add(process);
    }
    return down;
  }

  #every(kind: Kind, inject: (lastsMs: number, random: Random) => void): void {
    const { swarm, faultSchedule } = this.#deps;
    faultSchedule.every(kind, swarm.kinds.get(kind), inject);
  }

  #crash(lastsMs: number, random: Random): void {
    this.#deps.coverage.count('crash');
    this.#crashOne(this.#victim(random), lastsMs);
  }

  #crashAgain(lastsMs: number, random: Random): void {
    const { faultSchedule, coverage } = this.#deps;
    const victim = this.#victim(random);
    coverage.count('repeatedCrashes');
    const times = random.between(3, 8);
    for (let time = 0; time < times; time += 1) {
      faultSchedule.later(time * lastsMs, () =>
        this.#crashOne(victim, random.rate(0.1, 0.9) * lastsMs),
      );
    }
  }

  #losePower(lastsMs: number, random: Random): void {
    const { processes, coverage } = this.#deps;
    coverage.count('powerLoss');
    for (const victim of processes) this.#crashOne(victim, lastsMs * random.rate(0.5, 1.5));
  }

  #crashOne(victim: SimProcess, lastsMs: number): void {
    if (victim.status === undefined) return;
    const { configuration } = victim.status;
    if (configuration.outgoing.length > 0) this.#deps.coverage.count('crashDuringMembershipChange');
    victim.crash();
    const isNoticed = this.#deps.random.chance(NOTICED_CHANCE);
    for (const other of isNoticed ? this.#deps.processes : []) other.unreachable(victim.id);
    this.#deps.faultSchedule.later(lastsMs, () => {
      if (victim.raft === undefined) victim.start();
    });
  }

  #pause(lastsMs: number, random: Random): void {
    const { queue, coverage } = this.#deps;
    const victim = this.#victim(random);
    if (victim.raft === undefined || victim.isPaused) return;
    coverage.count('longPause');
    victim.pause();
    queue.after(lastsMs, () => {
      if (victim.isPaused && victim.raft !== undefined) victim.resume();
    });
  }

  /**
   * Transfers leadership to any node, including the leader itself; sometimes two nodes do so, because both
   * believe they lead.
   */
  #transfer(random: Random): void {
    const { processes, coverage, faultSchedule } = this.#deps;
    const leading = processes.filter(({ raft }) => raft?.role === 'leader');
    for (const leader of leading) {
      coverage.count('leadershipTransfer');
      leader.transfer(random.pick(processes).id);
      if (!random.chance(DEAF_AFTER_TRANSFER)) continue;
      const others = processes.filter((other) => other !== leader).map(({ id }) => id);
      const lastsMs = random.rate(300, 2_000);
      faultSchedule.later(random.exponential(DEAF_AFTER_MS), () => {
        this.#links.cutOff(leader.id, others, lastsMs);
      });
    }
  }

  #jumpClock(random: Random): void {
    const byMs = random.rate(-CLOCK_JUMP_MS_MAX, CLOCK_JUMP_MS_MAX);
    this.#deps.coverage.count(byMs > 0 ? 'clockJumpsForward' : 'clockJumpsBack');
    random.pick(this.#deps.processes).jumpClock(byMs);
  }

  /** Prefers leaders, because their failure has the most effect. */
  #victim(random: Random): SimProcess {
    const { processes } = this.#deps;
    const leader = processes.find((process) => process.raft?.role === 'leader');
    const isLeader = leader !== undefined && random.chance(LEADER_BIAS);
    return isLeader ? leader : random.pick(processes);
  }
}
