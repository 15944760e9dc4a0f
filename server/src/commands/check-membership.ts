// Checks whether an account may create or join one more pool. An account that was created with an invite is pending,
// and is deleted unless it joins a pool in time. It must join before it may create a pool; otherwise one invite could
// yield many permanent accounts. Its first join carries a deadline, so that the join cannot race with the deletion.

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
  // `pending` must be read before `state`. In the other order, an account that is deleted between the two reads would
  // have a state and no pending row, and so look permanent.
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
  // [DIR-33] The join must be in the pool's chain. After a restore, `members` also has joins that clients have returned
  // but that may still lose to a conflicting history, in which case the account is deleted.
  return members?.has(toHex(ref[1])) && pool && findMember(pool, ref)
    ? accept({})
    : refuse('AUTH_ADMISSION', 'a new account must first join the pool that it was invited to');
}
