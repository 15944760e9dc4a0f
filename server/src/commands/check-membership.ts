// Checks whether an account may create or join one more pool. An account that was admitted by an invite must join a pool before it may
// create one; otherwise one invite could lead to many permanent accounts. Its first join carries a deadline, so that the account is
// never dropped while it joins.

import {
  accept,
  findMember,
  type Ref,
  type Result,
  refuse,
  toHex,
  type UserState,
} from '@rockpool/protocol';
import { PENDING_ACCOUNT_MAX_MS } from '../directory/apply-user.ts';
import type { PendingAccountRow } from '../directory/rows.ts';
import type { DirectoryView } from './directory-view.ts';

/** The rows that decide whether an account may create or join one more pool. */
export interface Account {
  readonly ref: Ref;
  readonly state: UserState | undefined;
  readonly pools: readonly Ref[];
  readonly pending: PendingAccountRow | undefined;
}

export async function readAccount(view: DirectoryView, ref: Ref): Promise<Account> {
  // Reads start in this order, so the state is never older than the pending row. Otherwise an account that is dropped in between
  // would look permanent.
  const [pools, pending, state] = await Promise.all([
    view.poolsOf(ref),
    view.pendingAccount(ref),
    view.user(ref),
  ]);
  return { ref, state, pools, pending };
}

/** These fields are added to the command of a join. */
export interface Membership {
  readonly joinBy?: number;
}

export async function checkMembership(
  view: DirectoryView,
  { ref, state, pools, pending }: Account,
  kind: 'pool.genesis' | 'pool.join',
): Promise<Result<Membership>> {
  // USER_POOLS_MAX needs no check of its own, because the operator's limit is never higher.
  const { pools: poolsMax } = await view.accountSettings();
  if (pools.length >= poolsMax) return refuse('CHAIN_QUOTA', 'the user is in too many pools');
  if (pending === undefined) {
    return state === undefined ? refuse('CHAIN_UNKNOWN', 'no such user') : accept({});
  }
  if (kind === 'pool.join') return accept({ joinBy: pending.since + PENDING_ACCOUNT_MAX_MS });
  // The pool itself is checked, because the user's shard learns of a join a moment after the pool's shard.
  const [members, pool] = [await view.poolMembers(pending.pool), await view.pool(pending.pool)];
  // [DIR-33] The join must be in the pool's chain. A join that was only collected in a grace period may still be
  // overruled, and the account dropped.
  return members?.has(toHex(ref[1])) && pool && findMember(pool, ref)
    ? accept({})
    : refuse('AUTH_ADMISSION', 'a new account must first join the pool that it was invited to');
}
