// Orders the list of pools and prepares its rows.

import { type Entry, isMinorChange, isUnread, type PoolView } from '@rockpool/client-core';
import { poolTraits } from '../traits.ts';

interface Dated extends Pick<PoolView, 'listPlace'> {
  readonly createdMs?: number;
  readonly entries: readonly (Pick<Entry, 'kind' | 'timeMs'> & { readonly id?: string })[];
}

const RANKS = { pinned: 0, usual: 1, archived: 2 };

/**
 * Pinned pools come first and archived pools last. Within each group, pools are sorted by their newest entry, or by
 * their creation time if they have no entries.
 */
export function inListOrder<Pool extends Dated>(pools: readonly Pool[]): readonly Pool[] {
  return pools
    .map((pool) => ({ pool, rank: RANKS[pool.listPlace ?? 'usual'], timeMs: newestMs(pool) }))
    .sort((one, other) => one.rank - other.rank || other.timeMs - one.timeMs)
    .map(({ pool }) => pool);
}

/** Adds placeholder `rows` to the list, for pools that a new device has not downloaded. "My devices" stays first. */
export function withPlaceholderRows(
  listed: readonly PoolView[],
  ownId: string | undefined,
  rows: readonly PoolView[],
): readonly PoolView[] {
  if (rows.length === 0) return listed;
  const ids = new Set([ownId, ...rows.map(({ id }) => id)]);
  const others = inListOrder([...listed.filter(({ id }) => !ids.has(id)), ...rows]);
  return [...listed.filter(({ id }) => id === ownId), ...others];
}

function newestMs(pool: Dated): number {
  const requested = poolTraits(pool).listedApart ?? [];
  const newest = pool.entries.findLast(
    (it) => !isMinorChange(it) && !requested.includes(it.id ?? ''),
  );
  return newest?.timeMs ?? pool.createdMs ?? 0;
}

/**
 * A request for a private chat arrives as an entry in a pool that both people share. Returns the pool without those
 * entries, because each request has its own row in the list.
 */
export function withoutChatRequests(pool: PoolView): PoolView {
  const ids = poolTraits(pool).listedApart ?? [];
  if (ids.length === 0) return pool;
  const isOfPool = ({ id }: Entry) => !ids.includes(id);
  return {
    ...pool,
    entries: pool.entries.filter(isOfPool),
    files: pool.files.filter(isOfPool),
    unread: pool.unread - ids.filter((id) => isUnread(pool, id)).length,
  };
}
