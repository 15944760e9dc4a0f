// Drops accounts that an invite admitted but that joined no pool within an hour, in the groups that this node leads. An
// account must never be dropped while its join is still in progress, so four things are checked first:
// - no pool accepts the join any more (the join command carries its own deadline);
// - this node has applied everything that was committed before, in every group (a barrier ensures it);
// - the pool that vouches for the account has no branches (after a restore), one of which may contain the join;
// - no outbox contains the message that completes the join.

import { type Ref, toHex } from '@rockpool/protocol';
import { earliestDropMs } from '../directory/apply-user.ts';
import { encodeCommand } from '../directory/commands.ts';
import { branchesOf, graceOf } from '../directory/grace-queries.ts';
import { prefixOf } from '../directory/keys.ts';
import { outboxRow, type PendingAccountRow, pendingAccountRow } from '../directory/rows.ts';
import { type BackgroundCluster, slotsOfGroups } from './background-cluster.ts';
import { type RepeatedTask, type RepeatOptions, repeatOnLeader } from './repeat-on-leader.ts';

const PAUSE_MS = 60_000;
const ACCOUNTS_PER_SCAN_MAX = 256;
/** A longer outbox indicates a failure in the cluster, so no account is dropped until the outbox is shorter. */
const OUTBOX_ROWS_MAX = 10_000;

export interface AccountSweepOptions extends RepeatOptions {
  /** The wall clock only decides when to submit the command; the Raft log's time decides whether the account is dropped. */
  readonly nowMs: () => number;
}

export function createAccountSweep(options: AccountSweepOptions): RepeatedTask {
  return repeatOnLeader(options, PAUSE_MS, async (group, isStopped) => {
    for await (const late of overdueAccounts(options, group)) {
      if (late.length > 0) await drop(options, group, late, isStopped);
      if (isStopped()) return;
    }
  });
}

interface OverdueAccount extends PendingAccountRow {
  readonly user: Ref;
}

/**
 * Yields page by page, so that accounts that have to stay until a branch is chosen do not delay the dropping of other
 * accounts.
 */
async function* overdueAccounts(
  { cluster, nowMs }: AccountSweepOptions,
  group: number,
): AsyncGenerator<readonly OverdueAccount[]> {
  const page = { prefix: prefixOf('pendingAccount'), limit: ACCOUNTS_PER_SCAN_MAX };
  let rows = await cluster.scanGroup(group, page);
  const grace = rows.length === 0 ? undefined : await graceOf(cluster, group);
  while (rows.length > 0) {
    yield rows.flatMap(({ slot, key, value }): readonly OverdueAccount[] => {
      const pending = pendingAccountRow.decode(value);
      const user: Ref = [slot, key.slice(page.prefix.length)];
      return nowMs() < earliestDropMs(pending.since, grace) ? [] : [{ ...pending, user }];
    });
    const after = rows.at(-1);
    if (after === undefined || rows.length < page.limit) return;
    rows = await cluster.scanGroup(group, { ...page, after });
  }
}

async function drop(
  options: AccountSweepOptions,
  group: number,
  late: readonly OverdueAccount[],
  isStopped: () => boolean,
): Promise<void> {
  const { cluster, onFailure } = options;
  // The branches must be read before the outbox. Choosing a branch deletes the branch and puts messages about its joins
  // into the outbox, so in this order a joining account is found in one place or the other.
  const candidates = await withoutBranches(options, late);
  const joining = await usersWithPendingJoins(cluster);
  for (const user of candidates) {
    if (isStopped()) return;
    if (joining.has(toHex(user[1]))) continue;
    try {
      await cluster.submit(user[0], encodeCommand({ kind: 'dropPending', user }));
    } catch (reason) {
      onFailure(group, reason);
    }
  }
}

/** Returns the users whose pool is neither collecting lost chain entries nor waiting for a branch to be chosen. */
async function withoutBranches(
  { cluster, nowMs }: AccountSweepOptions,
  late: readonly OverdueAccount[],
): Promise<readonly Ref[]> {
  for (const [, slot] of slotsOfGroups(cluster)) await cluster.barrier(slot);
  const users: Ref[] = [];
  for (const { user, since, pool } of late) {
    const grace = await graceOf(cluster, cluster.groupOf(pool[0]));
    if (nowMs() < earliestDropMs(since, grace)) continue;
    if ((await branchesOf(cluster, pool)) === undefined) users.push(user);
  }
  return users;
}

/** Returns the ids, in hex, of users whose own shard has not yet been told that they joined a pool. */
async function usersWithPendingJoins(cluster: BackgroundCluster): Promise<ReadonlySet<string>> {
  const users = new Set<string>();
  for (const [group, slot] of slotsOfGroups(cluster)) {
    await cluster.barrier(slot);
    const page = { prefix: prefixOf('outbox'), limit: OUTBOX_ROWS_MAX };
    const rows = await cluster.scanGroup(group, page);
    if (rows.length === OUTBOX_ROWS_MAX)
      throw new Error(`the outbox of group ${group} is too long to search for joins`);
    for (const { value } of rows) users.add(toHex(outboxRow.decode(value).user[1]));
  }
  return users;
}
