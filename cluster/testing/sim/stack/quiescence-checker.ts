// Checks quiescent groups: a group must not stay quiescent for long while a node that it depends on is
// silent; a follower must not stay active for long while its leader is quiescent; a leader may be quiescent
// only while all followers confirm that they have the whole log, and they must really have it. Time counts
// only while a process is running.

import type { LogPosition } from '../../../src/core/entry.ts';
import type { RaftStatus } from '../../../src/core/types.ts';
import {
  decodeIdleGroups,
  decodeIdlePositions,
  type IdlePositions,
} from '../../../src/format/idle-groups.ts';
import { FRAME_KIND, type FrameKind } from '../../../src/format/peer-frame.ts';
import { DEFAULT_TIMING } from '../../../src/options.ts';
import type { CoverageCounter } from '../coverage.ts';
import { check } from '../violation.ts';
import type { SimMachine } from './sim-machine.ts';
import type { StackSwarm } from './stack-swarm.ts';

/** Interval of the checks in ticks; a longer interval means that the process was paused. */
const CHECK_EVERY_TICKS = 2;
const SILENT_TICKS_MAX = 2 * DEFAULT_TIMING.electionTicks;
/** How long an inconsistency is tolerated, because messages may be in flight or delayed by a pause. */
const APART_TICKS_MAX = 100;

/** What was observed since the last start of a process. */
interface Seen {
  readonly life: number;
  ticks: number;
  checkedAtMs: number;
  readonly heardAtTick: Map<string, number>;
  /** By follower: the groups of this leader that the follower last confirmed as quiescent. */
  readonly confirmed: Map<string, IdlePositions>;
  /** By group: whether it is quiescent here, and since when. */
  readonly groups: Map<number, { readonly isResting: boolean; readonly sinceTick: number }>;
}

/** A group that is quiescent on its leader, and one of its followers. */
interface QuiescentFollower {
  readonly group: number;
  readonly node: string;
  readonly position: LogPosition;
}

export interface QuiescenceCheckerDeps {
  readonly machines: readonly SimMachine[];
  readonly groups: readonly number[];
  readonly swarm: StackSwarm;
  readonly coverage: CoverageCounter;
}

export class QuiescenceChecker {
  readonly #deps: QuiescenceCheckerDeps;
  readonly #seen = new Map<string, Seen>();

  constructor(deps: QuiescenceCheckerDeps) {
    this.#deps = deps;
  }

  heard(from: string, to: string, kind: FrameKind, payload: Uint8Array): void {
    const machine = this.#machine(to);
    if (machine === undefined) return;
    const seen = this.#of(machine);
    seen.heardAtTick.set(from, seen.ticks);
    const said = kind === FRAME_KIND.idleGroups ? decodeIdleGroups(payload) : undefined;
    const confirmed = said && decodeIdlePositions(said.confirmed);
    if (confirmed !== undefined) seen.confirmed.set(from, confirmed);
  }

  afterEvent(machine: SimMachine): void {
    const { driver, machineClock } = machine;
    if (driver === undefined || !machine.isUp) return;
    const { swarm, groups } = this.#deps;
    const seen = this.#of(machine);
    const elapsedTicks = (machineClock.monotonicMs - seen.checkedAtMs) / swarm.tickMs;
    if (elapsedTicks < CHECK_EVERY_TICKS) return;
    seen.checkedAtMs = machineClock.monotonicMs;
    seen.ticks += CHECK_EVERY_TICKS;
    for (const group of groups) this.#checkGroup(machine, seen, group, driver.isQuiescent(group));
  }

  #checkGroup(machine: SimMachine, seen: Seen, group: number, isResting: boolean): void {
    const before = seen.groups.get(group);
    const raft = machine.driver?.member(group)?.raft;
    if (before?.isResting !== isResting) {
      seen.groups.set(group, { isResting, sinceTick: seen.ticks });
      if (isResting) this.#deps.coverage.count('raft.rested');
      else if (before !== undefined) this.#deps.coverage.count('raft.roused');
      if (isResting && raft !== undefined) checkFullyApplied(machine, group, raft.status());
    }
    // Messages that arrive while the node stops have no effect.
    if (!isResting || raft === undefined || machine.isStopping) return;
    const isLed = raft.role === 'leader';
    const status = isLed ? raft.status() : undefined;
    const needed = status?.followers.map(({ node }) => node) ?? [raft.leader ?? ''];
    for (const node of needed) {
      const silentTicks = seen.ticks - (seen.heardAtTick.get(node) ?? 0);
      check(silentTicks <= SILENT_TICKS_MAX, 'conduct', () => {
        return `${machine.id} keeps group ${group} quiescent although ${node} is silent`;
      });
      if (status === undefined) continue;
      const position = { term: status.term, index: status.lastIndex };
      this.#checkConfirmation(machine, seen, { group, node, position });
      this.#checkFollower(machine, seen, { group, node, position });
    }
  }

  /** A leader may keep a group quiescent only while every follower confirms the leader's last entry. */
  #checkConfirmation(
    { id }: SimMachine,
    { confirmed }: Seen,
    { group, node, position }: QuiescentFollower,
  ): void {
    const said = confirmed.get(node)?.get(group);
    const isSame = said?.term === position.term && said.index === position.index;
    check(
      isSame,
      'conduct',
      () => `${id} keeps group ${group} quiescent although ${node} does not confirm it`,
    );
  }

  #checkFollower({ id }: SimMachine, { groups, ticks }: Seen, quiescent: QuiescentFollower): void {
    const { group, node, position } = quiescent;
    const follower = this.#machine(node);
    const seen = this.#seen.get(node);
    if (follower?.isUp !== true || follower.life !== seen?.life) return;
    const raft = follower.damage === undefined ? follower.driver?.member(group)?.raft : undefined;
    const lastIndex = raft?.status().lastIndex ?? position.index;
    check(lastIndex >= position.index, 'conduct', () => {
      return `${id} keeps group ${group} quiescent at index ${position.index} although the log of ${node} ends at ${lastIndex}`;
    });
    const there = seen.groups.get(group);
    if (there === undefined || there.isResting) return;
    const quiescentTicks = ticks - (groups.get(group)?.sinceTick ?? ticks);
    const activeTicks = seen.ticks - there.sinceTick;
    const isApart = Math.min(quiescentTicks, activeTicks) > APART_TICKS_MAX;
    check(
      !isApart,
      'conduct',
      () => `${id} keeps group ${group} quiescent although ${node} is active`,
    );
  }

  #machine(id: string): SimMachine | undefined {
    return this.#deps.machines.find((machine) => machine.id === id);
  }

  #of({ id, life, machineClock }: SimMachine): Seen {
    const known = this.#seen.get(id);
    if (known?.life === life) return known;
    const seen = {
      life,
      ticks: 0,
      checkedAtMs: machineClock.monotonicMs,
      heardAtTick: new Map(),
      confirmed: new Map(),
      groups: new Map(),
    };
    this.#seen.set(id, seen);
    return seen;
  }
}

/** A group may become quiescent only when its whole log is committed and applied. */
function checkFullyApplied({ id }: SimMachine, group: number, status: RaftStatus): void {
  const { lastIndex, durableIndex, commit, applied } = status;
  const isDone = [durableIndex, commit, applied].every((index) => index === lastIndex);
  check(isDone, 'conduct', () => {
    return `${id} keeps group ${group} quiescent at index ${lastIndex}, but has stored only ${durableIndex}, committed ${commit} and applied ${applied}`;
  });
}
