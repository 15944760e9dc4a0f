// Deletes accounts that were created with an invite but joined no pool within an hour, in the Raft groups that this
// node leads. An account must never be deleted while its join is in progress, so four things are checked first:
// - no pool accepts the join any more (the join command carries its own deadline);
// - this node has applied everything that was committed before, in every group (a barrier ensures it);
// - the inviting pool has no pending branches (histories that clients returned after a restore) that may hold the join;
// - no outbox contains the message between shards that completes the join.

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
/** A longer outbox indicates a failure in the cluster, so no account is deleted until the outbox is shorter. */
const OUTBOX_ROWS_MAX = 10_000;

export interface AccountSweepOptions extends RepeatOptions {
  /** The wall clock only decides when to submit the deletion; the Raft log's time decides whether it takes effect. */
  readonly nowMs: () => number;
}

export function createAccountSweep(options: AccountSweepOptions): RepeatedTask {
  return repeatOnLeader(options, PAUSE_MS, async (group, isStopped) => {
    for await (const late of overdueAccounts(options, group)) {
      if (late.length > 0) await deleteUnjoinedAccounts(options, group, late, isStopped);
      if (isStopped()) return;
    }
  });
}

interface OverdueAccount extends PendingAccountRow {
  readonly user: Ref;
}

/** Yields all pages, so that accounts that cannot be deleted yet do not block the accounts that sort after them. */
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

async function deleteUnjoinedAccounts(
  options: AccountSweepOptions,
  group: number,
  late: readonly OverdueAccount[],
  isStopped: () => boolean,
): Promise<void> {
  const { cluster, onFailure } = options;
  // After a restore, a join may be in a branch: lost chain entries that a client has returned. Accepting the branch
  // moves the join to the outbox, so branches must be read first. In the other order the join could be missed in both.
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

/** Omits the users whose pool is still recovering lost chain entries after a restore, which may include their join. */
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
