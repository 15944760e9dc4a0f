// The keys of all rows of the directory, relative to their slot. The first byte is the kind of row.
// docs/internals/stored-on-servers.md lists purpose and lifetime of each kind, and a test compares it with this table.
// Numbers in keys are big-endian, so that scans return rows in order.

import { concatBytes } from '@rockpool/protocol';
import type { Bytes } from './ports.ts';

/** docs/internals/stored-on-servers.md uses the same names. */
export const KEY_PREFIXES = {
  /** `u` user id -> replayed state of the user's chain, and its size. */
  userState: 0x75,
  /** `U` user id, seq (u32) -> one link of the user's chain and its log time. */
  userChainEntry: 0x55,
  /** `h` user handle -> user id. What a passkey presents at sign-in. */
  userHandle: 0x68,
  /** `k` hash of a paper key (one index per group) -> the user who comes back with it. */
  paperKey: 0x6b,
  /** `l` user id -> the pools that the user is in. */
  userPools: 0x6c,
  /** `L` user id -> pools that the user has left or joined again, with the newest such link. */
  membershipChanges: 0x4c,
  /** `w` user id -> an account that has not joined a pool yet: when it was created, and the pool whose invite admitted it. */
  pendingAccount: 0x77,
  /** `m` user id -> how often the user has tried codes of new devices, and since when. */
  pairingTries: 0x6d,
  /** `z` user id, device id -> the app passes that the device has ended before their date. */
  endedPasses: 0x7a,
  /** `a` user id -> the day on which the account was last used, and since when it is suspended or deleted. */
  account: 0x61,
  /** `p` pool id -> replayed state of the pool's chain, and its size. */
  poolState: 0x70,
  /** `P` pool id, seq (u32) -> one link of the pool's chain and its log time. */
  poolChainEntry: 0x50,
  /** `e` pool id, user id -> newest state of a member's user chain that this pool has seen. */
  memberEvidence: 0x65,
  /** `E` pool id, user id -> the state to which pieces of evidence have led for one lost link of this author. */
  branchEvidence: 0x45,
  /** `o` outbox id -> message for another shard, until it is delivered. */
  outbox: 0x6f,
  /** `g` (one per group) -> the grace period after a restore or recovery: its id, start and end. */
  grace: 0x67,
  /** `b` user or pool id -> the links that clients brought back in the grace period: positions, times and signers. */
  branches: 0x62,
  /** `B` user or pool id, link hash -> a link that was brought back, until a branch is chosen. */
  branchChainEntry: 0x42,
  /** `c` user or pool id, link hash -> the chain's replayed state after a link that was brought back. */
  branchState: 0x63,
  /** `x` user or pool id, link hash -> a link of a branch that was not chosen: evidence of two histories. */
  overruledChainEntry: 0x78,
  /** `f` (meta) -> hash and expiry of the first-admin link, and who used it. */
  firstAdmin: 0x66,
  /** `A` (meta) -> the administrators. */
  admins: 0x41,
  /** `s` (meta) -> who may create an account, and how much each may have; the operator's contact and privacy notice. */
  accountSettings: 0x73,
  /** `n` (meta) -> the secret for Web Push, sealed to each node. */
  pushKey: 0x6e,
  /** `v` (meta; only in encrypted backups and restored clusters) -> the private keys for Web Push. */
  restoredPushKeys: 0x76,
} as const;
export type KeyPrefix = keyof typeof KEY_PREFIXES;

/** The prefix alone, for scans. */
export function prefixOf(kind: KeyPrefix): Bytes {
  return Uint8Array.of(KEY_PREFIXES[kind]);
}

const key = (kind: KeyPrefix, ...parts: readonly Bytes[]): Bytes =>
  concatBytes(prefixOf(kind), ...parts);

export const userStateKey = (userId: Bytes): Bytes => key('userState', userId);
export const userChainEntriesPrefix = (userId: Bytes): Bytes => key('userChainEntry', userId);
export const userChainEntryKey = (userId: Bytes, seq: number): Bytes =>
  key('userChainEntry', userId, uint32(seq));
export const userHandleKey = (handle: Bytes): Bytes => key('userHandle', handle);
export const paperKeyKey = (hash: Bytes): Bytes => key('paperKey', hash);
export const userPoolsKey = (userId: Bytes): Bytes => key('userPools', userId);
export const membershipChangesKey = (userId: Bytes): Bytes => key('membershipChanges', userId);
export const pendingAccountKey = (userId: Bytes): Bytes => key('pendingAccount', userId);
export const pairingTriesKey = (userId: Bytes): Bytes => key('pairingTries', userId);
export const endedPassesKey = (userId: Bytes, device: Bytes): Bytes =>
  key('endedPasses', userId, device);
export const accountKey = (userId: Bytes): Bytes => key('account', userId);
export const poolStateKey = (poolId: Bytes): Bytes => key('poolState', poolId);
export const poolChainEntriesPrefix = (poolId: Bytes): Bytes => key('poolChainEntry', poolId);
export const poolChainEntryKey = (poolId: Bytes, seq: number): Bytes =>
  key('poolChainEntry', poolId, uint32(seq));
export const memberEvidenceKey = (poolId: Bytes, userId: Bytes): Bytes =>
  key('memberEvidence', poolId, userId);
export const branchEvidenceKey = (poolId: Bytes, userId: Bytes): Bytes =>
  key('branchEvidence', poolId, userId);
export const outboxKey = (id: Bytes): Bytes => key('outbox', id);
export const branchesKey = (chainId: Bytes): Bytes => key('branches', chainId);
export const branchChainEntryKey = (chainId: Bytes, hash: Bytes): Bytes =>
  key('branchChainEntry', chainId, hash);
export const branchStateKey = (chainId: Bytes, hash: Bytes): Bytes =>
  key('branchState', chainId, hash);
export const overruledChainEntryKey = (chainId: Bytes, hash: Bytes): Bytes =>
  key('overruledChainEntry', chainId, hash);
export const GRACE_KEY = prefixOf('grace');
export const FIRST_ADMIN_KEY = prefixOf('firstAdmin');
export const ADMINS_KEY = prefixOf('admins');
export const ACCOUNT_SETTINGS_KEY = prefixOf('accountSettings');
export const PUSH_KEY_KEY = prefixOf('pushKey');
export const RESTORED_PUSH_KEYS_KEY = prefixOf('restoredPushKeys');

function uint32(value: number): Bytes {
  const bytes = new Uint8Array(4);
  new DataView(bytes.buffer).setUint32(0, value);
  return bytes;
}
