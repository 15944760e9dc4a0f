// Reads this node's applied rows. Reads need no quorum, but may return old data. For a linearizable read, wait for the cluster's barrier
// first.

import {
  CHAIN_ENTRIES_MAX,
  CHAIN_PAGE_BYTES_MAX,
  CHAIN_PAGE_ENTRIES_MAX,
  equalRefs,
  type Head,
  type PoolState,
  type Ref,
  type StoredChainEntry,
  slotOf,
  type UserState,
} from '@rockpool/protocol';
import { type AccountRow, accountRow, type StoredSettings, settingsIn } from './account-rows.ts';
import {
  ACCOUNT_SETTINGS_KEY,
  ADMINS_KEY,
  accountKey,
  FIRST_ADMIN_KEY,
  memberEvidenceKey,
  membershipChangesKey,
  pairingTriesKey,
  paperKeyKey,
  pendingAccountKey,
  poolChainEntriesPrefix,
  poolChainEntryKey,
  poolStateKey,
  userChainEntriesPrefix,
  userChainEntryKey,
  userHandleKey,
  userPoolsKey,
  userStateKey,
} from './keys.ts';
import { type Bytes, META_SLOT, type RowReader } from './ports.ts';
import {
  adminsRow,
  chainEntryRow,
  type FirstAdminRow,
  firstAdminRow,
  handleRow,
  membershipChangesRow,
  type PairingTriesRow,
  type PendingAccountRow,
  pairingTriesRow,
  paperKeyRow,
  pendingAccountRow,
  poolStateRow,
  userPoolsRow,
  userStateRow,
} from './rows.ts';

export type ChainName = 'user' | 'pool';

export interface ChainPage {
  readonly links: readonly StoredChainEntry[];
  /** True if the chain has more entries after this page. */
  readonly more: boolean;
  /** The chain's head, present only if the chain has no entries from the requested seq on. */
  readonly head?: Head;
  /** [CMD-11] Marks the chain of a deleted account, but only for a client that may see the whole chain. */
  readonly deleted?: 1;
}

export async function userState(reader: RowReader, user: Ref): Promise<UserState | undefined> {
  const row = await reader.get(user[0], userStateKey(user[1]));
  return row && userStateRow.decode(row);
}

export async function poolState(reader: RowReader, pool: Ref): Promise<PoolState | undefined> {
  const row = await reader.get(pool[0], poolStateKey(pool[1]));
  return row && poolStateRow.decode(row);
}

/** Returns the user with this passkey handle. */
export async function userRefByHandle(reader: RowReader, handle: Bytes): Promise<Ref | undefined> {
  const slot = slotOf(handle);
  const row = await reader.get(slot, userHandleKey(handle));
  return row && [slot, handleRow.decode(row).id];
}

/** Returns the user whose paper key has this hash. */
export async function userByPaperKey(
  reader: RowReader & { readonly groups: readonly number[] },
  hash: Bytes,
): Promise<UserState | undefined> {
  const key = paperKeyKey(hash);
  const rows = await Promise.all(reader.groups.map((group) => reader.getOfGroup(group, key)));
  const row = rows.find((found) => found !== undefined);
  return row && userState(reader, paperKeyRow.decode(row).user);
}

export async function chainEntry(
  reader: RowReader,
  chain: ChainName,
  [slot, id]: Ref,
  seq: number,
): Promise<StoredChainEntry | undefined> {
  if (seq > CHAIN_ENTRIES_MAX) return undefined;
  const row = await reader.get(
    slot,
    (chain === 'user' ? userChainEntryKey : poolChainEntryKey)(id, seq),
  );
  return row && chainEntryRow.decode(row);
}

/**
 * Returns the chain's entries from seq `from` on, as many as fit into one frame, or undefined if there is no such
 * chain. The chain's state is large, so it is read only if there are no entries to return.
 */
export async function chainPage(
  reader: RowReader,
  chain: ChainName,
  ref: Ref,
  from: number,
): Promise<ChainPage | undefined> {
  const [slot, id] = ref;
  const prefix = chain === 'user' ? userChainEntriesPrefix(id) : poolChainEntriesPrefix(id);
  const keyOf = chain === 'user' ? userChainEntryKey : poolChainEntryKey;
  const start = from === 0 ? {} : { after: keyOf(id, from - 1) };
  // The scan reads one row more than fits into a page, to find out whether another page follows.
  const limit = CHAIN_PAGE_ENTRIES_MAX + 1;
  const rows = from > CHAIN_ENTRIES_MAX ? [] : await reader.scan(slot, { prefix, ...start, limit });
  const chainEntries: StoredChainEntry[] = [];
  let bytes = 0;
  for (const { value } of rows.slice(0, CHAIN_PAGE_ENTRIES_MAX)) {
    if (value === null) break;
    bytes += value.length;
    if (bytes > CHAIN_PAGE_BYTES_MAX) break;
    chainEntries.push(chainEntryRow.decode(value));
  }
  if (chainEntries.length > 0)
    return { links: chainEntries, more: chainEntries.length < rows.length };
  const state = await (chain === 'user' ? userState(reader, ref) : poolState(reader, ref));
  return state && { links: chainEntries, more: false, head: [state.seq, state.head] };
}

/** Returns the pools that the user is in, from the user's own shard. */
export async function poolsOf(reader: RowReader, user: Ref): Promise<readonly Ref[]> {
  const row = await reader.get(user[0], userPoolsKey(user[1]));
  return row === undefined ? [] : userPoolsRow.decode(row).pools;
}

export async function formerPoolsOf(reader: RowReader, user: Ref): Promise<readonly Ref[]> {
  const row = await reader.get(user[0], membershipChangesKey(user[1]));
  if (row === undefined) return [];
  const pools = await poolsOf(reader, user);
  const changed = membershipChangesRow.decode(row).changes.map(([pool]) => pool);
  return changed.filter((pool) => !pools.some((joined) => equalRefs(joined, pool)));
}

/** The pending row exists only until the account has joined its first pool. */
export async function pendingAccount(
  reader: RowReader,
  user: Ref,
): Promise<PendingAccountRow | undefined> {
  const row = await reader.get(user[0], pendingAccountKey(user[1]));
  return row && pendingAccountRow.decode(row);
}

/** Returns how often the user has tried the pairing codes of new devices. */
export async function pairingTries(
  reader: RowReader,
  user: Ref,
): Promise<PairingTriesRow | undefined> {
  const row = await reader.get(user[0], pairingTriesKey(user[1]));
  return row && pairingTriesRow.decode(row);
}

/** Returns the newest state of this user's chain that the pool has seen. */
export async function memberEvidence(
  reader: RowReader,
  pool: Ref,
  user: Ref,
): Promise<UserState | undefined> {
  const row = await reader.get(pool[0], memberEvidenceKey(pool[1], user[1]));
  return row && userStateRow.decode(row);
}

/** Returns the log time at which the account was created. */
export async function genesisTimeMs(reader: RowReader, user: Ref): Promise<number | undefined> {
  const row = await reader.get(user[0], userChainEntryKey(user[1], 0));
  return row && chainEntryRow.decode(row).time;
}

export async function account(reader: RowReader, user: Ref): Promise<AccountRow> {
  const row = await reader.get(user[0], accountKey(user[1]));
  return row === undefined ? {} : accountRow.decode(row);
}

export async function accountSettings(
  reader: RowReader & { readonly clusterVersion: number },
): Promise<StoredSettings> {
  const row = await reader.get(META_SLOT, ACCOUNT_SETTINGS_KEY);
  return settingsIn(row, reader.clusterVersion);
}

export async function firstAdmin(reader: RowReader): Promise<FirstAdminRow | undefined> {
  const row = await reader.get(META_SLOT, FIRST_ADMIN_KEY);
  return row && firstAdminRow.decode(row);
}

/** The list is empty until the first-admin link has been used. */
export async function admins(reader: RowReader): Promise<readonly Ref[]> {
  const row = await reader.get(META_SLOT, ADMINS_KEY);
  return row === undefined ? [] : adminsRow.decode(row).users;
}
