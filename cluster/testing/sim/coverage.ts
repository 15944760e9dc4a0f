// Counts which faults and events occurred in a set of runs. A fault that never occurs tests nothing.

import { FAULT_NAMES, type FaultName, isSimulated } from './faults.ts';

/** Events that must occur in addition to the faults. */
const EVENTS = [
  'fault.shortReign',
  'operator.join',
  'operator.leave',
  'operator.replace',
  'operator.joined',
  'operator.left',
  'operator.refused',
  'operator.died',
  'guard.readOnly',
  'membership.joint',
  'membership.left',
  'membership.learners',
  'membership.refused',
  'membership.atRisk',
  'membership.behind',
  'membership.leaderLeaves',
  'membership.leaderLeft',
  'membership.ledByLeaving',
  'raft.leaderElected',
  'raft.preVoteLost',
  'raft.quorumLost',
  'raft.diskStalled',
  'raft.higherTerm',
  'raft.truncated',
  'raft.appendRejected',
  'raft.checksumRefused',
  'raft.compacted',
  'raft.snapshotSent',
  'raft.snapshotInstalled',
  'raft.snapshotNotNeeded',
  'raft.rested',
  'raft.roused',
  'raft.transferred',
  'raft.transferring',
  'raft.busy',
  'raft.notLeader',
  'client.acknowledged',
  'client.unknown',
  'client.refused',
  'read.atLeader',
  'read.elsewhere',
  'read.failed',
  'read.busy',
  'read.noLeader',
  'backup.taken',
  'restart.graceful',
  'refused.damage',
  'level.raised',
  'level.refused',
  'nodes.1',
  'nodes.3',
  'nodes.5',
  'heal.minorityLeftDown',
  'heal.twoOfFiveLost',
] as const;

export type CoverageKey = FaultName | (typeof EVENTS)[number];
export type Coverage = Readonly<Record<CoverageKey, number>>;

/** What must occur at least once in a set of COVERAGE_SEEDS_MIN or more runs. */
const REQUIRED: readonly CoverageKey[] = [...FAULT_NAMES.filter(isSimulated), ...EVENTS];

/** With at least this many seeds, a fault that never occurred is a failure. */
export const COVERAGE_SEEDS_MIN = 200;

export class CoverageCounter {
  readonly #counts = new Map<CoverageKey, number>(
    [...FAULT_NAMES, ...EVENTS].map((key) => [key, 0] as const),
  );

  count(key: CoverageKey, times = 1): void {
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + times);
  }

  hasAny(...keys: readonly CoverageKey[]): boolean {
    return keys.some((key) => this.#counts.get(key) !== 0);
  }

  add(other: Coverage): void {
    for (const key of this.#counts.keys()) this.count(key, other[key]);
  }

  get missing(): readonly CoverageKey[] {
    return REQUIRED.filter((key) => this.#counts.get(key) === 0);
  }

  get all(): Coverage {
    return Object.fromEntries(this.#counts) as Record<CoverageKey, number>;
  }
}
