// A violated property. Thrown where it is detected, and reported with the seed.

import { RaftInvariantError } from '../../src/core/assert.ts';

/** Checked on every node and in every group while faults occur; from `liveness` on, once they have ended. */
export type Property =
  /** These five are those of the Raft paper. */
  | 'electionSafety'
  | 'leaderAppendOnly'
  | 'logMatching'
  | 'leaderCompleteness'
  | 'stateMachineSafety'
  /** A leader commits by counting copies only for entries of its own term. */
  | 'ownTermCommit'
  /** Committed entries are on the disks of a majority; of both majorities during a change of members. */
  | 'durableQuorum'
  /** Term and commit index never fall, not even by a restart. */
  | 'monotonic'
  | 'oneVotePerTerm'
  /** A node sends no promise before it is on disk. */
  | 'durabilityOrder'
  /** One change at a time; successive majorities overlap; leaders have the votes of a majority. */
  | 'membership'
  /**
   * Leaders without a quorum or a working disk step down in time; followers without a leader campaign; new leaders are not
   * disturbed; snapshots make progress; a group rests only if it has nothing to do and its nodes are heard.
   */
  | 'conduct'
  /** Send windows, logs and counters stay within their limits. */
  | 'bounds'
  /** Replicas with the same applied index have the same state, */
  | 'replicaState'
  /** as has a replay of the log. */
  | 'replayedState'
  | 'acknowledgedWrite'
  | 'exactlyOnce'
  /** A read sees all that was committed before it. */
  | 'readIndex'
  | 'linearizableRead'
  /** The history of each key is linearizable. */
  | 'linearizable'
  /** A backup has what was committed in all groups at one instant. */
  | 'backup'
  /** A node that stops leaves no call unanswered. */
  | 'pendingPromise'
  /** Damaged disks are refused, */
  | 'damageRefused'
  /** and sound ones are not. */
  | 'falseAlarm'
  /** Frames of other clusters change nothing. */
  | 'foreignFrames'
  /** While nodes form a cluster, no two disks have data of different ones, */
  | 'oneCluster'
  /** and no node that has its data loses its place. */
  | 'keptPlace'
  /** An assertion of the Raft core failed. */
  | 'coreAssertion'
  /** Anything else was thrown. */
  | 'crash'
  /** Every fiftieth seed, run twice, gives the same trace. */
  | 'determinism'
  /** The core alone has a leader within ten election timeouts, */
  | 'liveness'
  /** and equal logs. */
  | 'convergence'
  /** Whole nodes take a write and a read. */
  | 'service'
  /** Empty nodes join through a majority, or name the command that helps. */
  | 'joined'
  /** No move of one vote or leader would spread them better over zones and machines, and then none moves. */
  | 'spread'
  /** Leaders change only to be spread over the machines. */
  | 'calm';

class Violation extends Error {
  override readonly name = 'Violation';
  readonly property: Property;

  constructor(property: Property, message: string) {
    super(message);
    this.property = property;
  }
}

export function check(condition: boolean, property: Property, message: () => string): void {
  if (!condition) throw new Violation(property, message());
}

export interface FoundViolation {
  readonly property: Property;
  readonly message: string;
}

/** Any other exception is also a bug, in the tested code or in the simulation. */
export function violationOf(error: unknown): FoundViolation {
  if (error instanceof Violation) return { property: error.property, message: error.message };
  const property = error instanceof RaftInvariantError ? 'coreAssertion' : 'crash';
  if (!(error instanceof Error)) return { property, message: String(error) };
  const [, ...frames] = (error.stack ?? '').split('\n');
  const callers = frames.slice(0, 3).map((frame) => frame.trim().replace(/^at /, ''));
  return { property, message: `${error.message} (${callers.join(' < ')})` };
}
