import type { Entry } from '@rockpool/client-core';

interface Dated {
  readonly createdMs?: number;
  readonly entries: readonly Pick<Entry, 'kind' | 'timeMs'>[];
}

/** Orders pools by their newest entry; a pool without entries counts from when it was made. */
export function recentFirst<Pool extends Dated>(pools: readonly Pool[]): readonly Pool[] {
  return pools
    .map((pool) => ({ pool, timeMs: newestMs(pool) }))
    .sort((one, other) => (one.timeMs === other.timeMs ? 0 : other.timeMs - one.timeMs))
    .map(({ pool }) => pool);
}

/** Name changes appear in every pool, so they do not count. */
function newestMs({ entries, createdMs = 0 }: Dated): number {
  return entries.findLast(({ kind }) => kind !== 'renamed')?.timeMs ?? createdMs;
}
