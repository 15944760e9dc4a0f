// Builds the keys of all rows of the directory, relative to their slot. The first byte is the kind of row.
// docs/internals/stored-on-servers.md lists the purpose and lifetime of each kind, and a test compares that page with
// this table. Numbers in keys are big-endian, so that scans return rows in order.

import { concatBytes } from '@rockpool/protocol';
import type { Bytes } from './ports.ts';

/** docs/internals/stored-on-servers.md uses the same names. */
export const KEY_PREFIXES = {
  /** `u` + user id maps to the replayed state of the user's chain, and the chain's size. */
  userState: 0x75,
  /** `U` + user id + seq (u32) maps to one entry of the user's chain and its log time. */
  userChainEntry: 0x55,
  /** `h` + user handle maps to the user id. A passkey presents the handle at sign-in. */
  userHandle: 0x68,
  /** `k` + hash of a paper key maps to the user whose account the key recovers. Each group has one such index. */
  paperKey: 0x6b,
  /** `l` + user id maps to the pools that the user is in. */
  userPools: 0x6c,
  /** `L` + user id maps to the pools that the user has left or joined again, each with the seq of the newest such chain entry. */
  membershipChanges: 0x4c,
  /**
   * `w` + user id marks an account that has not joined a pool yet. The row has the account's creation time, and the
   * pool whose invite admitted it.
   */
  pendingAccount: 0x77,
  /** `m` + user id maps to how often the user has tried pairing codes, and since when. */
  pairingTries: 0x6d,
  /** `z` + user id + device id maps to the apps' credentials (passes) that the device revoked before they expire. */
  endedPasses: 0x7a,
  /** `a` + user id maps to the day on which the account was last used, and since when the account is suspended or deleted. */
  account: 0x61,
  /** `p` + pool id maps to the replayed state of the pool's chain, and the chain's size. */
  poolState: 0x70,
  /** `P` + pool id + seq (u32) maps to one entry of the pool's chain and its log time. */
  poolChainEntry: 0x50,
  /** `e` + pool id + user id maps to the newest state of that member's user chain that the pool has seen. */
  memberEvidence: 0x65,
  /** `E` + pool id + user id maps to the account state that `addEvidence` commands built for one lost pool entry. */
  branchEvidence: 0x45,
  /** `o` + outbox id maps to a message for another shard, until the message is delivered. */
  outbox: 0x6f,
  /** `g` maps to the id, start and end of the grace period after a restore or recovery. Each group has one such row. */
  grace: 0x67,
  /**
   * `b` + user or pool id maps to the positions, times and signers of the chain entries that clients brought back in
   * the grace period.
   */
  branches: 0x62,
  /** `B` + user or pool id + entry hash maps to an entry that a client returned, until it is appended or rejected. */
  branchChainEntry: 0x42,
  /** `c` + user or pool id + entry hash maps to the chain's replayed state after an entry that was brought back. */
  branchState: 0x63,
  /**
   * `x` + user or pool id + entry hash maps to a returned entry that lost to a competing history. It stays stored as
   * proof that the chain had forked.
   */
  overruledChainEntry: 0x78,
  /** `f`, in the meta group, maps to the hash and expiry of the first-admin link, and the user who used the link. */
  firstAdmin: 0x66,
  /** `A`, in the meta group, maps to the list of administrators. */
  admins: 0x41,
  /**
   * `s`, in the meta group, maps to who may create an account, the limits for each account, and the operator's contact
   * and privacy notice.
   */
  accountSettings: 0x73,
  /** `n`, in the meta group, maps to the secret for Web Push, encrypted for each node. */
  pushKey: 0x6e,
  /**
   * `v`, in the meta group, maps to the private keys for Web Push. The row exists only in encrypted backups and
   * restored clusters.
   */
  restoredPushKeys: 0x76,
} as const;
export type KeyPrefix = keyof typeof KEY_PREFIXES;

/** Returns the prefix alone, for scans. */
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
