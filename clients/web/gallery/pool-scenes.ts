// A pool with rules, marked messages and devices that were not heard, and a search in the pools of a scene.

import { type ClientView, foldText, type PoolView, type Rockpool } from '@rockpool/client-core';
import { ada } from './example-members.ts';

export function poolScenes(home: ClientView, pool: PoolView): Record<string, ClientView> {
  const [first, second, third] = pool.entries.filter((entry) => entry.kind === 'text');
  const marked = [
    first && { ...first, importance: { userIds: [ada.userId], missing: 1 } },
    second && { ...second, isPinned: true as const },
    third && { ...third, importance: { userIds: [ada.userId], missing: 0 } },
  ].filter((entry) => entry !== undefined);
  const members = pool.members.map((member) => ({
    ...member,
    role: 'owner' as const,
    devices: member.devices.filter(({ path }) => path !== 'connecting'),
  }));
  const rules = { writers: 'owners', history: 'all', confirmations: 2, keptDays: 90 } as const;
  const invites = [{ id: 'i1', usesLeft: 60, expiryMs: Date.UTC(2026, 10, 30, 9, 0) }];
  return {
    marked: { ...home, pools: [{ ...pool, members, marked, rules, unheard: ['d4'] }] },
    'stale-link': { ...home, pools: [{ ...pool, invites, staleInviteIds: ['i1'] }] },
  };
}

/** By words only. */
export function fakeSearch(view: () => ClientView): Rockpool['search'] {
  return async ({ words = '', limit }) => {
    const all = view().pools.flatMap(({ id, entries }) =>
      entries
        .filter((entry) => entry.kind === 'text' || entry.kind === 'file')
        .filter((it) => foldText(it.kind === 'text' ? it.text : it.name).includes(foldText(words)))
        .map((entry) => ({ poolId: id, entry })),
    );
    const hits = all.reverse().slice(0, limit);
    return { ok: true, value: { hits, hasMore: hits.length < all.length, progress: 1 } };
  };
}
