// Defines a chain as this device stores it: verified from the genesis on, with the state after every entry. Extending a
// chain is pure except for the signature checks, which the caller passes in.

import {
  equalBytes,
  equalRefs,
  type Head,
  type PoolState,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  type Result,
  refuse,
  type SignatureCheck,
  type StoredChainEntry,
  type UserState,
  type ValidatedChainEntry,
  validatePoolChainEntry,
  validateUserChainEntry,
} from '@rockpool/protocol';

export interface ChainPosition {
  readonly ref: Ref;
  readonly seq: number;
  readonly head: Uint8Array;
}

export interface StoredChain<State extends ChainPosition> {
  readonly ref: Ref;
  readonly entries: StoredChainEntry[];
  readonly states: State[];
}

export type UserChain = StoredChain<UserState>;
export type PoolChain = StoredChain<PoolState>;

export function newestState<State extends ChainPosition>(chain: StoredChain<State>): State {
  const state = chain.states[chain.states.length - 1];
  if (state === undefined) throw new Error('the stored chain has no links');
  return state;
}

export function headOf(state: ChainPosition): Head {
  return [state.seq, state.head];
}

export type AuthorAt = (user: Ref, head: Head) => Promise<UserState | undefined>;

/** Verifies all signatures of one chain entry. */
export type Verify = (checks: readonly SignatureCheck[]) => Promise<boolean>;

type Validate<State> = (
  state: State | undefined,
  chainEntry: StoredChainEntry,
) => Promise<Result<ValidatedChainEntry<State, unknown>>>;

const validateStoredUserChainEntry: Validate<UserState> = async (state, chainEntry) =>
  validateUserChainEntry(state, chainEntry.envelope, chainEntry.time);

function storedPoolChainEntryValidator(authorAt: AuthorAt): Validate<PoolState> {
  return async (state, chainEntry) => {
    const peeked = peekPoolStatement(chainEntry.envelope);
    if (!peeked.ok) return peeked;
    const author = await authorAt(peeked.value.author.user, peeked.value.author.head);
    if (author === undefined) return refuse('CHAIN_STALE', "the author's chain is not stored here");
    return validatePoolChainEntry(state, chainEntry.envelope, chainEntry.time, author);
  };
}

/**
 * The outcome of appending entries to a chain: 'fits' if all were appended or already known, or else `fork`, a validly
 * signed entry that conflicts with a stored one.
 */
export type Extension = 'fits' | { readonly fork: StoredChainEntry };

export function extendUser(
  chain: UserChain,
  chainEntries: readonly StoredChainEntry[],
  verify: Verify,
): Promise<Result<Extension>> {
  return extend(chain, chainEntries, verify, validateStoredUserChainEntry, (chainEntry) => {
    const peeked = peekUserStatement(chainEntry.envelope);
    return peeked.ok ? { ok: true, value: [peeked.value.seq, peeked.value.hash] } : peeked;
  });
}

export function extendPool(
  chain: PoolChain,
  chainEntries: readonly StoredChainEntry[],
  verify: Verify,
  authorAt: AuthorAt,
): Promise<Result<Extension>> {
  return extend(
    chain,
    chainEntries,
    verify,
    storedPoolChainEntryValidator(authorAt),
    (chainEntry) => {
      const peeked = peekPoolStatement(chainEntry.envelope);
      return peeked.ok ? { ok: true, value: [peeked.value.seq, peeked.value.hash] } : peeked;
    },
  );
}

async function extend<State extends ChainPosition>(
  chain: StoredChain<State>,
  chainEntries: readonly StoredChainEntry[],
  verify: Verify,
  validate: Validate<State>,
  headOfChainEntry: (chainEntry: StoredChainEntry) => Result<Head>,
): Promise<Result<Extension>> {
  for (const chainEntry of chainEntries) {
    const head = headOfChainEntry(chainEntry);
    if (!head.ok) return head;
    const [seq, hash] = head.value;
    const stored = chain.states[seq];
    if (stored !== undefined && equalBytes(stored.head, hash)) continue;
    if (seq > chain.states.length)
      return refuse('CHAIN_CONFLICT', `the links before link ${seq} are missing`);
    const validated = await validate(chain.states[seq - 1], chainEntry);
    if (!validated.ok) return validated;
    const { state, checks } = validated.value;
    if (!equalRefs(state.ref, chain.ref))
      return refuse('CHAIN_FOREIGN', 'the link belongs to another chain');
    if (!(await verify(checks)))
      return refuse('CHAIN_SIGNATURE', `the signature of link ${seq} is invalid`);
    // Only a chain entry with valid signatures proves a second history.
    if (stored !== undefined) return { ok: true, value: { fork: chainEntry } };
    chain.entries.push(chainEntry);
    chain.states.push(state);
  }
  return { ok: true, value: 'fits' };
}
