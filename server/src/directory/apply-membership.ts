// Applies the commands that maintain a user's list of pools on the user's shard. The commands come from the pools'
// shards, at least once and in any order, so the user's shard remembers the newest change for each pool that the user
// has left or joined again.

import { accept, type Bytes, equalRefs, type Ref, refuse } from '@rockpool/protocol';
import { isDeletedIn, poolsMaxAt } from './account-rows.ts';
import type { CommandOf } from './commands.ts';
import { encodeEvent } from './events.ts';
import {
  accountKey,
  membershipChangesKey,
  pendingAccountKey,
  userPoolsKey,
  userStateKey,
} from './keys.ts';
import { done, type Handler, type Rows, refused } from './outcome.ts';
import type { Row } from './ports.ts';
import {
  MEMBERSHIP_CHANGES_MAX,
  type MembershipChange,
  membershipChangesRow,
  userPoolsRow,
} from './rows.ts';

/** A repeated or older message changes nothing. `seq` is missing in the first join, which has no earlier change. */
export const memberJoined: Handler<CommandOf<'memberJoined'>> = {
  slotOf: ({ user }) => accept(user[0]),
  reads: ({ user: [, id] }) => readsOf(id),
  apply(rows, { user, pool, seq = 0 }, { ruleVersion }) {
    const [, id] = user;
    if (!hasAccount(rows, id)) return refused(unknownUser());
    const { pools, changes, isOlder } = membershipIn(rows, id, pool, seq);
    if (isOlder) return done();
    const isListed = pools.some((known) => equalRefs(known, pool));
    if (isListed && seq === 0) return done();
    // Nodes refuse joins above the quota, but two simultaneous joins may both pass that check. The second pool then has
    // the user as a member but is left out of the user's list, because the quota exists to limit this list.
    if (!isListed && pools.length >= poolsMaxAt(ruleVersion)) {
      return refused(refuse('CHAIN_QUOTA', 'the user is in too many pools'));
    }
    const writes: Row[] = seq === 0 ? [] : [changesRowWith(id, changes, [pool, seq])];
    if (!isListed) {
      writes.push({
        key: userPoolsKey(id),
        value: userPoolsRow.encode({ pools: [...pools, pool] }),
      });
    }
    if (rows(pendingAccountKey(id)) !== undefined) {
      writes.push({ key: pendingAccountKey(id), value: null });
    }
    const events = [encodeEvent({ event: 'memberJoined', user, pool })];
    return { reply: { ok: true }, writes, events };
  },
};

export const memberLeft: Handler<CommandOf<'memberLeft'>> = {
  slotOf: ({ user }) => accept(user[0]),
  reads: ({ user: [, id] }) => readsOf(id),
  apply(rows, { user, pool, seq }) {
    const [, id] = user;
    if (!hasAccount(rows, id)) return refused(unknownUser());
    const { pools, changes, isOlder } = membershipIn(rows, id, pool, seq);
    if (isOlder) return done();
    const remaining = pools.filter((known) => !equalRefs(known, pool));
    const value = userPoolsRow.encode({ pools: remaining });
    const writes = [{ key: userPoolsKey(id), value }, changesRowWith(id, changes, [pool, seq])];
    return { reply: { ok: true }, writes, events: [] };
  },
};

function readsOf(id: Bytes): readonly Bytes[] {
  return [
    userStateKey(id),
    accountKey(id),
    userPoolsKey(id),
    pendingAccountKey(id),
    membershipChangesKey(id),
  ];
}

function hasAccount(rows: Rows, id: Bytes): boolean {
  return rows(userStateKey(id)) !== undefined && !isDeletedIn(rows(accountKey(id)));
}

function unknownUser() {
  return refuse('CHAIN_UNKNOWN', 'no such user');
}

function membershipIn(rows: Rows, id: Bytes, pool: Ref, seq: number) {
  const [poolsRow, changesRow] = [rows(userPoolsKey(id)), rows(membershipChangesKey(id))];
  const changes = changesRow === undefined ? [] : membershipChangesRow.decode(changesRow).changes;
  const known = changes.find(([changed]) => equalRefs(changed, pool));
  return {
    pools: poolsRow === undefined ? [] : userPoolsRow.decode(poolsRow).pools,
    changes,
    isOlder: known !== undefined && seq <= known[1],
  };
}

function changesRowWith(
  id: Bytes,
  before: readonly MembershipChange[],
  change: MembershipChange,
): Row {
  const others = before.filter(([pool]) => !equalRefs(pool, change[0]));
  const changes = [...others, change].slice(-MEMBERSHIP_CHANGES_MAX);
  return { key: membershipChangesKey(id), value: membershipChangesRow.encode({ changes }) };
}
