// What is left to do after a removal: messages that the remover lacked, and keys that an earlier version left valid.

import type { ClientView, PoolView } from '@rockpool/client-core';
import { ada, leo } from './example-members.ts';

export function removalScenes(home: ClientView, pool: PoolView): Record<string, ClientView> {
  const timeMs = pool.entries.at(-1)?.timeMs ?? 0;
  const messages = [
    { kind: 'edit', text: 'The hut is 55 each', timeMs },
    { kind: 'text', text: 'The key is with the baker', timeMs },
    { kind: 'file', text: 'costs.csv', timeMs },
  ] as const;
  const acts = { rules: { keptDays: 0 }, hasMailbox: true, poolName: pool.name };
  const unconfirmed = [{ id: 'q1', person: leo, witnesses: [ada], messages, more: 2, ...acts }];
  const entries = pool.entries.map((entry) =>
    entry.kind === 'text' && entry.author.userId === leo.userId
      ? { ...entry, isUnconfirmed: true as const }
      : entry,
  );
  const deviceIds = home.me?.devices.slice(-1).map(({ deviceId }) => deviceId) ?? [];
  const me = home.me && { me: { ...home.me, leftOpen: { deviceIds } } };
  return {
    removal: { ...home, pools: [{ ...pool, entries, unconfirmed }] },
    'left-open': { ...home, ...me },
  };
}
