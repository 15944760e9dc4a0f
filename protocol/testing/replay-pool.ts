import {
  accept,
  type Head,
  type PoolState,
  peekPoolStatement,
  type Ref,
  type Result,
  refuse,
  type SignatureCheck,
  type StoredChainEntry,
  type UserState,
  validatePoolChainEntry,
} from '../src/index.ts';

export interface ReplayedPool {
  readonly state: PoolState;
  readonly checks: readonly SignatureCheck[];
  /** State after each chain entry, in order. */
  readonly states: readonly PoolState[];
}

/** Validates a pool's chain entries in order. `authorAt` returns a user's state at exactly the given head. */
export function replayPool(
  chainEntries: readonly StoredChainEntry[],
  authorAt: (user: Ref, head: Head) => UserState | undefined,
  from?: PoolState,
): Result<ReplayedPool> {
  let state = from;
  const checks: SignatureCheck[] = [];
  const states: PoolState[] = [];
  for (const { envelope, time } of chainEntries) {
    const peeked = peekPoolStatement(envelope);
    if (!peeked.ok) return peeked;
    const author = authorAt(peeked.value.author.user, peeked.value.author.head);
    if (author === undefined) return refuse('CHAIN_STALE', "the author's chain is missing");
    const checked = validatePoolChainEntry(state, envelope, time, author);
    if (!checked.ok) return checked;
    state = checked.value.state;
    checks.push(...checked.value.checks);
    states.push(state);
  }
  if (state === undefined) return refuse('CHAIN_UNKNOWN', 'the chain has no links');
  return accept({ state, checks, states });
}
