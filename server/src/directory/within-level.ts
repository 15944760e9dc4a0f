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
const RESERVING_LEVEL = 2;
/** The first level with version 2 of `pool.end`. Version 1 leaves a removed member the ends that they have named themselves. */
const PLAIN_END_LEVEL = 4;

export function withinLevel<ChainEntry extends { readonly level: number }>(
  checked: Result<ChainEntry>,
  level: number,
): Result<ChainEntry> {
  return checked.ok && checked.value.level > level
    ? refuse('CHAIN_LEVEL', `the cluster has level ${level}, and the link ${checked.value.level}`)
    : checked;
}

/** Whether a new link may be appended. Links that exist already need only `withinLevel`. */
export function mayAppend<
  ChainEntry extends ValidatedChainEntry<UserState | PoolState, UserStatement | PoolStatement>,
>(checked: Result<ChainEntry>, level: number): Result<ChainEntry> {
  const within = withinLevel(checked, level);
  if (!within.ok || level < RESERVING_LEVEL) return within;
  const { kind, v } = within.value.statement;
  if (kind === 'pool.end' && v === 1 && level >= PLAIN_END_LEVEL)
    return refuse('CHAIN_MALFORMED', 'a new pool.end must have version 2');
  return checkReservedSpace(within.value) ?? within;
}
