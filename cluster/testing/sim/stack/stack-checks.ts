// All checks of the simulation with whole nodes: the checkers of each group, the sent messages, the answers
// to clients, and the rows on the replicas' disks.

import type { Operation } from '@rockpool/storage';
import type { Entry } from '../../../src/core/entry.ts';
import { decodeCommand as decodeEntryCommand } from '../../../src/format/command.ts';
import { chainChecksum } from '../../../src/format/log-entry.ts';
import { FRAME_KIND, type FrameKind } from '../../../src/format/peer-frame.ts';
import { decodeRaftBundle } from '../../../src/format/peer-payload.ts';
import type { NodeErrorCode } from '../../../src/node-error.ts';
import { type ApplyContext, META } from '../../../src/ports.ts';
import { decodeCommand } from '../../key-value/kv-command.ts';
import { Checker } from '../checker.ts';
import type { CoverageCounter } from '../coverage.ts';
import { firstState } from '../disk.ts';
import { MembershipChecker } from '../membership-checker.ts';
import { PromiseChecker } from '../promise-checker.ts';
import { check } from '../violation.ts';
import { CalmChecker, type Terms } from './calm-checker.ts';
import { durableState, replay } from './replica-state.ts';
import type { SimMachine } from './sim-machine.ts';
import type { StackClients } from './stack-clients.ts';
import { STACK_CLUSTER_VERSION, stackMachine } from './stack-machine.ts';
import { membersOf } from './stack-nemesis.ts';
import type { StackSwarm } from './stack-swarm.ts';
import { WatchedMember } from './watched-member.ts';

/** Temporary failures: the machine is restarted with intact data. */
const TEMPORARY_CODES: ReadonlySet<NodeErrorCode> = new Set([
  'STORE_WRITE_FAILED',
  'STORE_OPEN_FAILED',
]);
const DAMAGED: readonly NodeErrorCode[] = ['STORE_DAMAGED', 'STORE_HOLE', 'STORE_EMPTY'];
const DATA_LOSS_CODES: ReadonlySet<NodeErrorCode> = new Set([
  ...DAMAGED,
  'STORE_BEHIND',
  'PEER_INCARNATION',
]);

export class StackChecks {
  readonly groups: readonly number[];
  readonly calm: CalmChecker;
  readonly #checkers: readonly Checker[];
  readonly #members = new Map<SimMachine, readonly WatchedMember[]>();
  readonly #promises: readonly PromiseChecker[];
  readonly #machines: readonly SimMachine[];
  readonly #coverage: CoverageCounter;
  /** By machine and group: the life and index of the last applied entry. */
  readonly #applied = new Map<string, { readonly life: number; readonly index: number }>();

  constructor(
    swarm: StackSwarm,
    machines: readonly SimMachine[],
    coverage: CoverageCounter,
    nowMs: () => number,
  ) {
    this.#machines = machines;
    this.#coverage = coverage;
    this.groups = Array.from({ length: swarm.shardGroups + 1 }, (_, group) => group);
    this.calm = new CalmChecker(this.groups, machines, nowMs);
    const first = firstState(membersOf(machines).map(({ id }) => id));
    for (const machine of machines) {
      const own = machine.isMember ? first : firstState([]);
      this.#members.set(
        machine,
        this.groups.map((group) => new WatchedMember(machine, group, own)),
      );
    }
    this.#promises = this.groups.map(() => new PromiseChecker(true));
    this.#checkers = this.#promises.map((promises, group) => {
      const processes = [...this.#members.values()].flatMap((members) => members[group] ?? []);
      const membership = new MembershipChecker(promises, coverage);
      return new Checker({
        processes,
        limits: swarm.limits,
        first,
        membership,
        chain: chainChecksum,
        isBundled: true,
      });
    });
  }

  committedIndex(group: number): number {
    return this.#checkers[group]?.committedIndex ?? 0;
  }

  afterEvent(machine: SimMachine): void {
    if (!machine.isUp) return;
    for (const [group, member] of (this.#members.get(machine) ?? []).entries()) {
      this.#checkers[group]?.afterStep(member);
    }
  }

  sent(from: SimMachine, to: string, kind: FrameKind, payload: Uint8Array): void {
    if (kind !== FRAME_KIND.raft || from.damage === 'restored') return;
    for (const message of decodeRaftBundle(payload, from.id, to) ?? []) {
      const member = this.#members.get(from)?.[message.group];
      if (member !== undefined) this.#promises[message.group]?.sent(from.id, member, message);
      if (message.kind === 'timeoutNow') this.calm.transferSent(message);
      if (message.kind === 'appendRejected') this.#coverage.count('raft.appendRejected');
    }
  }

  /** Entries must be applied in order, and only committed ones. */
  applying(machine: SimMachine, body: Uint8Array, context: ApplyContext): void {
    const { group, index, term, ruleVersion } = context;
    if (machine.damage === 'restored') return;
    if (group === 0 && ruleVersion === STACK_CLUSTER_VERSION) this.#coverage.count('level.raised');
    const replica = `${machine.id} ${group}`;
    const before = this.#applied.get(replica);
    const isNewEntry = before?.life !== machine.life || index > before.index;
    check(
      isNewEntry,
      'exactlyOnce',
      () => `${machine.id} applies entry ${index} of group ${group} again`,
    );
    this.#applied.set(replica, { life: machine.life, index });
    const canonical = this.#checkers[group]?.committedAt(index);
    const command = canonical && decodeEntryCommand(canonical.command);
    const isCanonical =
      canonical?.term === term && command !== undefined && Buffer.compare(command.body, body) === 0;
    check(
      isCanonical,
      'stateMachineSafety',
      () => `${machine.id} applies an entry ${index} that differs from the committed one`,
    );
  }

  /** Returns true if the machine must stay down. */
  refused(machine: SimMachine, code: NodeErrorCode): boolean {
    if (TEMPORARY_CODES.has(code)) return false;
    if (code === 'STORE_DAMAGED' && machine.faults.flippedReads > 0) return false;
    if (code === 'MEMBER_HAS_LEFT' && isBeingRemoved(machine)) return true;
    if (code === 'FEATURE_LEVEL' && machine.newestClusterVersion < STACK_CLUSTER_VERSION) {
      this.#coverage.count('level.refused');
      // The operator installs the newer version.
      machine.newestClusterVersion = STACK_CLUSTER_VERSION;
      return false;
    }
    check(
      DATA_LOSS_CODES.has(code),
      'falseAlarm',
      () => `${machine.id} stops with the unexpected code ${code}`,
    );
    const isDamaged = machine.damage !== undefined;
    check(isDamaged, 'falseAlarm', () => `${machine.id} refuses an intact disk with ${code}`);
    // These codes are specific, so each must match the actual damage.
    const isRight = expectedOf(machine).includes(code);
    check(
      isRight,
      'falseAlarm',
      () => `${machine.id} reports ${code} for the damage ${machine.damage}`,
    );
    this.#coverage.count('refused.damage');
    return true;
  }

  /** Damage that a start must detect at once. */
  started(machine: SimMachine): void {
    const { damage } = machine;
    const isFound = damage === undefined || damage === 'restored';
    check(isFound, 'damageRefused', () => `${machine.id} starts with a damaged disk (${damage})`);
  }

  /** Replicas that have applied the same entries must have the same rows. */
  checkReplicas(): void {
    for (const group of this.groups) {
      const states = new Map<number, number>();
      for (const machine of this.#machines) {
        const member = this.#members.get(machine)?.[group];
        if (member === undefined || !isComparable(member)) continue;
        const state = durableState(machine.model, group);
        const other = states.get(member.appliedIndex) ?? state;
        const isSame = other === state;
        check(
          isSame,
          'replicaState',
          () => `replicas of group ${group} have different rows at index ${member.appliedIndex}`,
        );
        states.set(member.appliedIndex, state);
      }
    }
  }

  /**
   * Applies all committed entries to an empty store and compares the result with the replicas. The log may
   * contain a command twice, or one that was refused; only its effect counts. Returns where each value took
   * effect.
   */
  async checkReplay(first: readonly Operation[]): Promise<ReadonlyMap<string, string>> {
    const positions = new Map<string, string>();
    for (const group of this.groups) {
      const sound = this.#machines.flatMap((machine) => {
        const member = this.#members.get(machine)?.[group];
        return member !== undefined && isComparable(member) ? [member] : [];
      });
      const at = new Set(sound.map(({ appliedIndex }) => appliedIndex));
      const parts = { machine: stackMachine, at };
      const { applied, states } = await replay(first, group, this.#committed(group), parts);
      for (const { machine, appliedIndex } of sound) {
        const isSame = durableState(machine.model, group) === states.get(appliedIndex);
        check(
          isSame,
          'replayedState',
          () => `the state of group ${group} on ${machine.id} differs from a replay of the log`,
        );
      }
      for (const { entry, command, outcome } of applied) {
        if (command === undefined || command.slot < META || outcome.kind !== 'applied') continue;
        const value = decodeCommand(command.body)?.value.toString();
        if (value === undefined) continue;
        check(!positions.has(value), 'exactlyOnce', () => `the write ${value} takes effect twice`);
        positions.set(value, `${group} ${entry.index}`);
      }
    }
    return positions;
  }

  /** Compares the answers to clients with what took effect. */
  checkClients(
    { acknowledged, refused }: StackClients,
    positions: ReadonlyMap<string, string>,
  ): void {
    for (const value of refused) {
      check(
        !positions.has(value),
        'acknowledgedWrite',
        () => `the write ${value} was refused but took effect`,
      );
    }
    for (const { value, group, index } of acknowledged) {
      const isThere = positions.get(value) === `${group} ${index}`;
      check(isThere, 'acknowledgedWrite', () => `the acknowledged write ${value} is lost`);
    }
  }

  /** All running nodes have applied the same entries and follow one leader. */
  hasConverged(machines: readonly SimMachine[]): boolean {
    return this.groups.every((group) => {
      const committed = this.committedIndex(group);
      const leaders = new Set<string | undefined>();
      for (const machine of machines) {
        const member = this.#members.get(machine)?.[group];
        const status = member?.raft?.status();
        if (member === undefined || status === undefined) return false;
        leaders.add(status.leader);
        if (status.lastIndex !== committed || member.appliedIndex !== committed) return false;
      }
      return leaders.size === 1 && !leaders.has(undefined);
    });
  }

  terms(machines: readonly SimMachine[]): Terms {
    return machines.map((machine) =>
      (this.#members.get(machine) ?? []).map(({ raft }) => raft?.status().term ?? 0),
    );
  }

  trace(machine: SimMachine, note: (...numbers: number[]) => void): void {
    const status = this.#members.get(machine)?.[1]?.raft?.status();
    if (status !== undefined) note(status.term, status.commit, status.lastIndex, status.applied);
  }

  #committed(group: number): readonly Entry[] {
    return Array.from({ length: this.committedIndex(group) }, (_, at) => {
      const entry = this.#checkers[group]?.committedAt(at + 1);
      if (entry === undefined)
        throw new Error(`entry ${at + 1} is committed but was never recorded`);
      return entry;
    });
  }
}

/**
 * The codes with which a machine may refuse its disk. A node that its peers have refused reports STORE_BEHIND
 * at its next start.
 */
function expectedOf({ damage, note }: SimMachine): readonly NodeErrorCode[] {
  if (damage === 'cut') return ['STORE_BEHIND'];
  if (damage !== 'restored') return DAMAGED;
  return note.isCondemned ? ['PEER_INCARNATION', 'STORE_BEHIND'] : ['PEER_INCARNATION'];
}

function isBeingRemoved({ membership }: SimMachine): boolean {
  return membership === 'leaving' || membership === 'left';
}

/** A node that joins has only the initial rows until it receives a snapshot. */
function isComparable({ machine, appliedIndex }: WatchedMember): boolean {
  return machine.damage === undefined && (machine.isFounder || appliedIndex > 0);
}
