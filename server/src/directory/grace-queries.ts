// Reads each Raft group's grace period, the time after a restore in which clients return lost chain entries, and the
// returned entries. These form candidate histories (branches), of which one is chosen for each chain.

import { type Ref, toHex, type UserState } from '@rockpool/protocol';
import {
  type BranchesRow,
  branchesRow,
  type PoolBranchState,
  poolBranchRow,
} from './branch-rows.ts';
import { type GraceRow, graceEndMs, graceRow } from './grace.ts';
import {
  branchesKey,
  branchStateKey,
  GRACE_KEY,
  overruledChainEntryKey,
  prefixOf,
} from './keys.ts';
import type { Bytes, GroupReader, RowReader } from './ports.ts';
import { userStateRow } from './rows.ts';

/** One scan reads at most this many chains. The largest rows take about 100 KB each. */
const CHAINS_PER_SCAN_MAX = 64;
const OVERRULED_PER_SCAN_MAX = 10_000;
const HASH_BYTES = 32;

export interface CollectedChain {
  readonly ref: Ref;
  readonly branches: BranchesRow;
}

export async function graceOf(
  reader: Pick<RowReader, 'getOfGroup'>,
  group: number,
): Promise<GraceRow | undefined> {
  const row = await reader.getOfGroup(group, GRACE_KEY);
  return row && graceRow.decode(row);
}

/** Yields the chains of a Raft group for which clients have returned entries that are not appended yet. */
export async function* collectedChains(
  reader: GroupReader,
  group: number,
): AsyncGenerator<CollectedChain> {
  const page = { prefix: prefixOf('branches'), limit: CHAINS_PER_SCAN_MAX };
  let rows = await reader.scanGroup(group, page);
  while (rows.length > 0) {
    for (const { slot, key, value } of rows) {
      yield { ref: [slot, key.slice(page.prefix.length)], branches: branchesRow.decode(value) };
    }
    const after = rows.at(-1);
    if (after === undefined || rows.length < page.limit) return;
    rows = await reader.scanGroup(group, { ...page, after });
  }
}

export async function branchesOf(reader: RowReader, ref: Ref): Promise<BranchesRow | undefined> {
  const row = await reader.get(ref[0], branchesKey(ref[1]));
  return row && branchesRow.decode(row);
}

export async function userBranchState(
  reader: RowReader,
  user: Ref,
  hash: Bytes,
): Promise<UserState | undefined> {
  const row = await reader.get(user[0], branchStateKey(user[1], hash));
  return row && userStateRow.decode(row);
}

export async function poolBranchState(
  reader: RowReader,
  pool: Ref,
  hash: Bytes,
): Promise<PoolBranchState | undefined> {
  const row = await reader.get(pool[0], branchStateKey(pool[1], hash));
  return row && poolBranchRow.decode(row);
}

/** Returns true if a client returned this entry after a restore, but a competing history was chosen. */
export async function isOverruled(reader: RowReader, ref: Ref, hash: Bytes): Promise<boolean> {
  return (await reader.get(ref[0], overruledChainEntryKey(ref[1], hash))) !== undefined;
}

/**
 * Counts the entries in branches that were not chosen, and the chains that they belong to. The count stops at
 * OVERRULED_PER_SCAN_MAX entries.
 */
export async function overruledChainEntries(
  reader: GroupReader,
  group: number,
): Promise<{ readonly links: number; readonly chains: number }> {
  const prefix = prefixOf('overruledChainEntry');
  const rows = await reader.scanGroup(group, { prefix, limit: OVERRULED_PER_SCAN_MAX });
  const chains = new Set(rows.map(({ key }) => toHex(key.slice(prefix.length, -HASH_BYTES))));
  return { links: rows.length, chains: chains.size };
}

export interface GraceReader extends RowReader, GroupReader {
  readonly groups: readonly number[];
}

export interface GraceStatus {
  /** The end of the grace period; absent once the period is over. */
  readonly endsAtMs?: number;
  /** The number of chains for which clients have returned entries that are not appended yet. */
  readonly chains: number;
  /** The number of chains for which the operator has to choose between conflicting histories. */
  readonly undecided: number;
}

/** Returns the grace period of each group, from this node's applied state. */
export function gracesOf(
  reader: Pick<GraceReader, 'groups' | 'getOfGroup'>,
): Promise<readonly (GraceRow | undefined)[]> {
  return Promise.all(reader.groups.map((group) => graceOf(reader, group)));
}

/** Returns the time when the last grace period will end, or undefined if all are over. */
export function lastEndMs(
  graces: readonly (GraceRow | undefined)[],
  nowMs: number,
): number | undefined {
  const ends = graces.flatMap((grace) => graceEndMs(grace, nowMs) ?? []);
  return ends.length === 0 ? undefined : Math.max(...ends);
}

/** Returns undefined if all grace periods are over and all branches are chosen. */
export async function graceStatus(
  reader: GraceReader,
  nowMs: number,
): Promise<GraceStatus | undefined> {
  const graces = await gracesOf(reader);
  const endsAtMs = lastEndMs(graces, nowMs);
  let [chains, undecided] = [0, 0];
  for (const [at, group] of reader.groups.entries()) {
    // The row of a grace period is never deleted, so a group without that row has never collected chain entries.
    if (graces[at] === undefined) continue;
    for await (const { branches } of collectedChains(reader, group)) {
      chains += 1;
      if (branches.open !== undefined) undecided += 1;
    }
  }
  if (endsAtMs === undefined && chains === 0) return undefined;
  return { chains, undecided, ...(endsAtMs === undefined ? {} : { endsAtMs }) };
}
