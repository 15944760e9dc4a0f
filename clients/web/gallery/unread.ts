import { isUnread, type PoolView, type Rockpool } from '@rockpool/client-core';

/** The key of the log that has all example entries. */
export const LOG = 'device/log';

/** The engine finds unread entries by the position in their id. */
export const idAt = (seq: number) => `device-log-${seq}`;

export function withUnread<Pool extends Pick<PoolView, 'entries'>>(pool: Pool, unread: number) {
  const seqs = pool.entries.slice(-unread).map(({ id }) => Number(id.split('-')[2]));
  return {
    ...pool,
    unread,
    unreadRuns: { [LOG]: seqs.map((seq) => [seq, seq + 1] as const) },
  };
}

export function showFirstUnread(pools: () => readonly PoolView[]): Rockpool['showFrom'] {
  return async (poolId, from) => {
    const pool = 'firstUnread' in from ? pools().find(({ id }) => id === poolId) : undefined;
    const entry = pool?.entries.find(({ id }) => isUnread(pool, id));
    return { ok: true, value: entry ? { entryId: entry.id } : {} };
  };
}
