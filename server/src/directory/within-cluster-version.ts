// Links of a newer level than a log entry's rule version are refused, so that an entry has the same result on every replica.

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

/** The first level at which nodes keep the end of a chain free for links that take something back. */
const RESERVING_CLUSTER_VERSION = 2;
/** The first level with version 2 of `pool.end`. Version 1 leaves a removed member the ends that they have named themselves. */
const PLAIN_END_CLUSTER_VERSION = 4;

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

/** Whether a new link may be appended. Links that exist already need only `withinClusterVersion`. */
export function mayAppend<
  ChainEntry extends ValidatedChainEntry<UserState | PoolState, UserStatement | PoolStatement>,
>(checked: Result<ChainEntry>, clusterVersion: number): Result<ChainEntry> {
  const within = withinClusterVersion(checked, clusterVersion);
  if (!within.ok || clusterVersion < RESERVING_CLUSTER_VERSION) return within;
  const { kind, v } = within.value.statement;
  if (kind === 'pool.end' && v === 1 && clusterVersion >= PLAIN_END_CLUSTER_VERSION)
    return refuse('CHAIN_MALFORMED', 'a new pool.end must have version 2');
  return checkReservedSpace(within.value) ?? within;
}
