// Refuses chain entries that need a newer cluster version than the one at which their Raft entry was proposed, so that
// a Raft entry has the same result on every replica.

import {
  checkReservedSpace,
  type PoolState,
  type PoolStatement,
  type Result,
  refuse,
  type UserState,
  type UserStatement,
  type ValidatedChainEntry,
} from '@rockpool/protocol';

/** From this cluster version on, nodes reserve the last part of a chain's capacity for revocations. */
const REVOCATION_RESERVE_CLUSTER_VERSION = 2;
/**
 * From this cluster version on, a new `pool.end` (a removal) must have version 2. Version 1 does not override the log
 * ends that the removed member has declared earlier, so those would stay in force.
 */
const POOL_END_V2_CLUSTER_VERSION = 4;

export function withinClusterVersion<ChainEntry extends { readonly clusterVersion: number }>(
  checked: Result<ChainEntry>,
  clusterVersion: number,
): Result<ChainEntry> {
  return checked.ok && checked.value.clusterVersion > clusterVersion
    ? refuse(
        'CHAIN_LEVEL',
        `the cluster has level ${clusterVersion}, and the link ${checked.value.clusterVersion}`,
      )
    : checked;
}

/** Checks whether a new chain entry may be appended. Entries that already exist need only `withinClusterVersion`. */
export function mayAppend<
  ChainEntry extends ValidatedChainEntry<UserState | PoolState, UserStatement | PoolStatement>,
>(checked: Result<ChainEntry>, clusterVersion: number): Result<ChainEntry> {
  const within = withinClusterVersion(checked, clusterVersion);
  if (!within.ok || clusterVersion < REVOCATION_RESERVE_CLUSTER_VERSION) return within;
  const { kind, v } = within.value.statement;
  if (kind === 'pool.end' && v === 1 && clusterVersion >= POOL_END_V2_CLUSTER_VERSION)
    return refuse('CHAIN_MALFORMED', 'a new pool.end must have version 2');
  return checkReservedSpace(within.value) ?? within;
}
