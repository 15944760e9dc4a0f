// A pool's shard cannot read the users' shards, so it stores its own copy of each member's account state. Every pool
// command carries the newer entries of its author's account chain (the evidence), with which this module updates the
// copy. An author's rights always depend on the newest known state, never on an older one.

import {
  type Author,
  accept,
  equalBytes,
  equalRefs,
  peekUserStatement,
  type Result,
  refuse,
  type SignatureCheck,
  type StoredChainEntry,
  type UserState,
  validateUserChainEntry,
} from '@rockpool/protocol';
import { withinClusterVersion } from './within-cluster-version.ts';

export interface AdvancedAuthor {
  /** The author's account state after the command's entries have been applied. */
  readonly author: UserState;
  /** The signatures to verify, of the chain entries that the shard did not know yet. */
  readonly checks: readonly SignatureCheck[];
}

/** Applies `chainEntries` to the stored account state `kept`. They must reach the head that the pool entry cites. */
export function advanceAuthor(
  kept: UserState | undefined,
  cited: Author,
  chainEntries: readonly StoredChainEntry[],
  clusterVersion: number,
): Result<AdvancedAuthor> {
  const advanced = advanceTowards(kept, cited, chainEntries, clusterVersion);
  return advanced.ok && advanced.value.author.seq < cited.head[0]
    ? refuse('CHAIN_STALE', 'the evidence ends before the cited head')
    : advanced;
}

/** Works like `advanceAuthor`, but the chain entries may end before the cited head. */
export function advanceTowards(
  kept: UserState | undefined,
  cited: Author,
  chainEntries: readonly StoredChainEntry[],
  clusterVersion: number,
): Result<AdvancedAuthor> {
  let state = kept;
  const checks: SignatureCheck[] = [];
  for (const chainEntry of chainEntries) {
    const step = nextState(state, chainEntry, clusterVersion);
    if (!step.ok) return step;
    state = step.value.author;
    checks.push(...step.value.checks);
  }
  if (state === undefined) return refuse('CHAIN_STALE', 'the evidence for the author is missing');
  if (!equalRefs(state.ref, cited.user)) {
    return refuse('CHAIN_AUTHORITY', 'the evidence belongs to another user');
  }
  const [seq, hash] = cited.head;
  if (seq < state.seq)
    return refuse(
      'CHAIN_STALE',
      "the pool has seen a newer head of the author's chain than the link cites",
    );
  return seq > state.seq || equalBytes(hash, state.head)
    ? accept({ author: state, checks })
    : refuse('CHAIN_FORK', "two links of the author's chain have the same seq");
}

function nextState(
  state: UserState | undefined,
  chainEntry: StoredChainEntry,
  clusterVersion: number,
): Result<AdvancedAuthor> {
  const peeked = peekUserStatement(chainEntry.envelope);
  if (!peeked.ok) return peeked;
  const { seq, hash } = peeked.value;
  if (state !== undefined && seq <= state.seq) {
    // The shard already knows this chain entry, which it learned after the command was created.
    return seq === state.seq && !equalBytes(hash, state.head)
      ? refuse('CHAIN_FORK', "two links of the author's chain have the same seq")
      : accept({ author: state, checks: [] });
  }
  const expected = state === undefined ? 0 : state.seq + 1;
  if (seq !== expected) return refuse('CHAIN_STALE', 'a link is missing in the evidence');
  const checked = withinClusterVersion(
    validateUserChainEntry(state, chainEntry.envelope, chainEntry.time),
    clusterVersion,
  );
  if (!checked.ok) {
    return checked.code === 'CHAIN_CONFLICT'
      ? refuse('CHAIN_FORK', 'the evidence contradicts the known chain of the author')
      : checked;
  }
  return accept({ author: checked.value.state, checks: checked.value.checks });
}
