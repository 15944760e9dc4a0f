// Recreates a chain that a restore lost completely, from the genesis that a client returns. The genesis is accepted at
// once, because no other chain can have the same id. A lost account must name a pool that it has joined. If that join
// does not end up in the pool's chain, the account is deleted again.

import {
  accept,
  type Bytes,
  equalBytes,
  type Ref,
  type Result,
  refuse,
  slotOf,
  type UserState,
} from '@rockpool/protocol';
import type { PoolBranchState } from './branch-rows.ts';
import { encodeEvent } from './events.ts';
import {
  memberEvidenceKey,
  outboxKey,
  pendingAccountKey,
  poolChainEntryKey,
  poolStateKey,
  userChainEntryKey,
  userHandleKey,
  userStateKey,
} from './keys.ts';
import type { Rows } from './outcome.ts';
import type { Row } from './ports.ts';
import {
  chainEntryRow,
  handleRow,
  outboxRow,
  pendingAccountRow,
  poolStateRow,
  userStateRow,
} from './rows.ts';
import type { ValidatedBranch } from './validate-branch.ts';

type Genesis<State> = NonNullable<ValidatedBranch<State>['genesis']>;

interface LostAccount {
  readonly pool: Ref | undefined;
  readonly entryTimeMs: number;
}

/** Creates the account as pending, like a newly invited one: it is deleted unless it joins a pool in time. */
export function restoreUserGenesis(
  rows: Rows,
  ref: Ref,
  { state, link: chainEntry }: Genesis<UserState>,
  { pool, entryTimeMs }: LostAccount,
): Result<readonly Row[]> {
  const [slot, id] = ref;
  const { handle } = state;
  if (!equalBytes(state.ref[1], id) || slotOf(handle) !== slot)
    return refuse('CHAIN_MALFORMED', 'the link belongs to another chain');
  if (pool === undefined) return refuse('AUTH_ADMISSION', 'no pool vouches for this account');
  if (rows(userHandleKey(handle)) !== undefined) {
    return refuse('CHAIN_USED', 'another account has this handle');
  }
  const pending = { since: entryTimeMs, pool };
  return accept([
    { key: userHandleKey(handle), value: handleRow.encode({ id }) },
    { key: userStateKey(id), value: userStateRow.encode(state) },
    { key: userChainEntryKey(id, 0), value: chainEntryRow.encode(chainEntry) },
    { key: pendingAccountKey(id), value: pendingAccountRow.encode(pending) },
  ]);
}

export function restorePoolGenesis({
  state,
  link: chainEntry,
}: Genesis<PoolBranchState>): readonly Row[] {
  const { ref: pool, head } = state.state;
  const [, id] = pool;
  const [owner] = state.authors;
  if (owner === undefined) throw new Error('a genesis has no author');
  const message = outboxRow.encode({ kind: 'memberJoined', user: owner.ref, pool });
  return [
    { key: poolStateKey(id), value: poolStateRow.encode(state.state) },
    { key: poolChainEntryKey(id, 0), value: chainEntryRow.encode(chainEntry) },
    { key: memberEvidenceKey(id, owner.ref[1]), value: userStateRow.encode(owner) },
    { key: outboxKey(head), value: message },
  ];
}

export function genesisEvents(chain: 'user' | 'pool', ref: Ref): readonly Bytes[] {
  const [, id] = ref;
  if (chain === 'user') return [encodeEvent({ event: 'userChanged', user: ref, head: [0, id] })];
  return [
    encodeEvent({ event: 'poolChanged', pool: ref, head: [0, id] }),
    encodeEvent({ event: 'outboxAdded', id }),
  ];
}
