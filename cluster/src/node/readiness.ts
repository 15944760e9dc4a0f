// Tells whether this node can serve everything: each group has a leader, and its committed entries are applied here.
// While people make changes, the newest of them is often not applied yet. A group that has caught up therefore
// stays so while it reaches, in time, the commit index that it was last seen behind.

import type { RaftStatus } from '../core/types.ts';

/** A group that is behind for longer does not count as caught up any more. */
const BEHIND_MAX_MS = 5_000;

export interface ReadinessDeps {
  readonly groups: readonly number[];
  /** Commit index of each group in the store when the node started. */
  readonly commitAtStart: ReadonlyMap<number, number>;
  readonly member: (group: number) => AppliedState | undefined;
  readonly monotonicMs: () => number;
}

export interface AppliedState {
  readonly raft: { status(): Pick<RaftStatus, 'leader' | 'term' | 'commit'> };
  readonly appliedTerm: number;
  readonly appliedIndex: number;
}

interface Goal {
  readonly term: number;
  readonly index: number;
  readonly sinceMs: number;
}

export class Readiness {
  readonly #deps: ReadinessDeps;
  /** What each group that has caught up has to apply next. */
  readonly #goals = new Map<number, Goal>();

  constructor(deps: ReadinessDeps) {
    this.#deps = deps;
  }

  isReady(): boolean {
    return this.#deps.groups.map((group) => this.#hasCaughtUp(group)).every(Boolean);
  }

  #hasCaughtUp(group: number): boolean {
    const { member, commitAtStart, monotonicMs } = this.#deps;
    const state = member(group);
    const { leader, term = 0, commit = 0 } = state?.raft.status() ?? {};
    const goal = this.#goals.get(group);
    this.#goals.delete(group);
    if (state === undefined || leader === undefined) return false;
    const isReached = (of: Pick<Goal, 'term' | 'index'>) =>
      state.appliedTerm >= of.term && state.appliedIndex >= of.index;
    // Once the leader's first entry is applied, everything committed in earlier terms is applied here.
    const newest = { term, index: Math.max(commitAtStart.get(group) ?? 0, commit) };
    const sinceMs = monotonicMs();
    if (isReached(newest) || (goal !== undefined && isReached(goal))) {
      this.#goals.set(group, { ...newest, sinceMs });
      return true;
    }
    if (goal === undefined || sinceMs - goal.sinceMs > BEHIND_MAX_MS) return false;
    this.#goals.set(group, goal);
    return true;
  }
}
