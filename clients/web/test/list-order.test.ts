import type { Me, PoolView } from '@rockpool/client-core';
import t from 'tap';
import { chatTraits } from '../src/features/chats/traits.ts';
import { awaitedRows } from '../src/features/restore/awaited-rows.ts';
import {
  inListOrder,
  withoutChatRequests,
  withPlaceholderRows,
} from '../src/shell/rail/list-order.ts';
import { setTraitSources } from '../src/shell/traits.ts';

t.test('saved rows stand in for the pools that a new device has yet to fill', async (t) => {
  const pool = (id: string, createdMs: number) => ({ id, name: id, createdMs, entries: [] });
  const listed = [pool('own', 0), pool('filled', 5), pool('empty', 1)] as unknown as PoolView[];
  const awaitedPools: Me['awaitedPools'] = [
    { id: 'empty', name: 'Mia', hue: 1, orderMs: 9, isChat: true },
    { id: 'unopened', name: 'Choir', hue: 2, orderMs: 2 },
    { id: 'pinned', name: 'Family', hue: 3, orderMs: 1, listPlace: 'pinned' },
  ];
  const rows = withPlaceholderRows(listed, 'own', awaitedRows({ me: { awaitedPools } as Me }));
  t.same(
    rows.map(({ name }) => name),
    ['own', 'Family', 'Mia', 'filled', 'Choir'],
  );
  t.equal(withPlaceholderRows(listed, 'own', awaitedRows({})), listed);
});

t.test('the pool with the newest entry comes first', async (t) => {
  const quiet = { entries: [{ kind: 'text', timeMs: 1 }] } as const;
  const busy = {
    entries: [
      { kind: 'joined', timeMs: 0 },
      { kind: 'file', timeMs: 3 },
    ],
  } as const;
  const renamed = {
    entries: [
      { kind: 'text', timeMs: 2 },
      { kind: 'renamed', timeMs: 9 },
      { kind: 'setting', timeMs: 10 },
    ],
  } as const;
  const empty = { entries: [], createdMs: 2.5 };
  t.strictSame(inListOrder([quiet, renamed, empty, busy]), [busy, empty, renamed, quiet]);
});

t.test(
  'pinned pools come first and archived ones last, however new their entries are',
  async (t) => {
    const pinned = { entries: [], createdMs: 1, listPlace: 'pinned' } as const;
    const usual = { entries: [], createdMs: 2 };
    const archived = { entries: [], createdMs: 3, listPlace: 'archived' } as const;
    t.strictSame(inListOrder([archived, usual, pinned]), [pinned, usual, archived]);
  },
);

t.test('a request for a private chat is no news of the pool through which it came', async (t) => {
  setTraitSources({ poolTraits: [chatTraits], messageTraits: [] });
  const [forAll, invite, hello] = [0, 1, 2].map((seq) => ({ id: `d-i-${seq}`, timeMs: seq }));
  const group = {
    entries: [forAll, invite, hello],
    files: [],
    unread: 3,
    unreadRuns: { 'd/i': [[0, 3]] },
    chatRequests: [{ invite, messages: [hello] }],
  } as unknown as PoolView;
  const { entries, unread } = withoutChatRequests(group);
  t.same([entries, unread], [[forAll], 1]);
  const other = { entries: [], createdMs: 1 };
  t.strictSame(inListOrder([group, other]), [other, group]);
});
