import type { Entry, PoolView } from '@rockpool/client-core';

interface Dated extends Pick<PoolView, 'listPlace'> {
  readonly createdMs?: number;
  readonly entries: readonly Pick<Entry, 'kind' | 'timeMs'>[];
}

const RANKS = { pinned: 0, usual: 1, archived: 2 };

/**
 * Pinned pools come first, and archived ones last. Otherwise the newest entry decides; a pool without entries counts from when it
 * was made.
 */
export function inListOrder<Pool extends Dated>(pools: readonly Pool[]): readonly Pool[] {
  return pools
    .map((pool) => ({ pool, rank: RANKS[pool.listPlace ?? 'usual'], timeMs: newestMs(pool) }))
    .sort((one, other) => one.rank - other.rank || other.timeMs - one.timeMs)
    .map(({ pool }) => pool);
}

/** Name changes appear in every pool, so they do not count. */
function newestMs({ entries, createdMs = 0 }: Dated): number {
  return entries.findLast(({ kind }) => kind !== 'renamed')?.timeMs ?? createdMs;
}
