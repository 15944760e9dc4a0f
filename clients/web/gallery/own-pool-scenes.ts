// Scenes of "My devices", and of what a person's devices share.

import type { ClientView, Entry, PoolView, Transfer } from '@rockpool/client-core';
import { ada, leo, members } from './example-members.ts';
import { DAY_MS, me, NOW_MS } from './own-devices.ts';
import { idAt, LOG } from './unread.ts';

export const emptyOwnPool: PoolView = {
  id: me.userId,
  name: 'My devices',
  hue: me.hue,
  role: 'owner',
  members: members.slice(0, 1),
  entries: [],
  files: [],
  unread: 0,
  ignored: {},
  invites: [],
};

const sent = { direction: 'sent', size: 182_400, poolId: 'p1', deviceId: 'd1' } as const;
export const transfers: readonly Transfer[] = [
  {
    ...sent,
    name: 'packing-list.pdf',
    timeMs: NOW_MS,
    entryId: idAt(9),
    people: ['Calm Otter'],
    bytesPerSecond: 11_400_000,
  },
  {
    ...sent,
    direction: 'received',
    name: 'ticket.pdf',
    savedAs: 'ticket.pdf',
    deviceId: 'd5',
    timeMs: NOW_MS - DAY_MS,
  },
  { ...sent, name: 'x'.repeat(200), poolId: 'left', deviceId: 'gone', timeMs: NOW_MS - 9 * DAY_MS },
];

const PICTURE = `data:image/svg+xml,${encodeURIComponent(
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 8 8"><path fill="#f3c98b" d="M0 0h8v8H0z"/>' +
    '<circle cx="4" cy="3" r="1.6" fill="#6b4226"/><circle cx="4" cy="8" r="3" fill="#2f6fb0"/></svg>',
)}`;
const HUGE_PICTURE = `data:image/svg+xml,${encodeURIComponent(
  '<svg xmlns="http://www.w3.org/2000/svg" width="8" height="30000"/>',
)}`;
const BROKEN_PICTURE = 'data:image/jpeg;base64,/9j/AAAA';

function note(deviceId: string, minutesAgo: number, text: string): Entry {
  const timeMs = NOW_MS - minutesAgo * 60_000;
  const by = { author: me, mine: true, deviceId };
  return { ...by, id: `n${minutesAgo}`, kind: 'text', timeMs, text, heldByOthers: 1 };
}

/** Scenes whose names begin with `my-devices` open that pool. */
export function ownPoolScenes(home: ClientView, pool: PoolView, second: PoolView) {
  const files = pool.files.filter(({ mine }) => mine).map((it) => ({ ...it, deviceId: 'd1' }));
  const ownPool: PoolView = {
    ...emptyOwnPool,
    entries: [
      note('d5', 1500, 'Milk, bread, stamps'),
      note('d1', 30, `${leo.name} in ${pool.name}:\nThe boat leaves at nine on Saturday`),
      note('d6', 29, 'The backup is done'),
      ...files,
      note('d1', 1, 'Read later: https://example.org/tides'),
    ],
    files,
    delivery: [
      { id: 'd7', name: 'another device', waiting: 2 },
      { id: 'd6', name: 'attic', waiting: 0 },
    ],
  };
  const anchor = { deviceId: 'd9', kind: 'anchor', isThis: false, path: 'direct' } as const;
  const kept: PoolView = {
    ...pool,
    members: members.map((member) =>
      member.userId === ada.userId
        ? { ...member, picture: PICTURE, devices: [anchor] }
        : { ...member, picture: member.isMe ? PICTURE : BROKEN_PICTURE },
    ),
    delivery: [
      { id: leo.userId, name: leo.name, waiting: 3, lengths: { [LOG]: 3 } },
      { id: ada.userId, name: ada.name, waiting: 0, lengths: { [LOG]: 99 } },
    ],
  };
  const restore = { isOn: true, state: 'saved', passkeys: 2, paperKeyOpens: true } as const;
  return {
    'my-devices': { ...home, ownPool },
    'my-devices-empty': { ...home, me: { ...me, devices: me.devices.slice(0, 1) }, pools: [] },
    'always-on': {
      ...home,
      me: { ...me, picture: PICTURE },
      ownPool: { ...ownPool, unread: 1 },
      pools: [kept, { ...second, picture: HUGE_PICTURE, draft: 'Shall I bring the' }],
    },
    'new-device-locked': {
      ...home,
      me: {
        ...me,
        firstSync: { deviceIds: ['d5'], poolIds: [pool.id] },
        restore: { ...restore, withoutOpener: ['01', '02'], openingPasskeys: 0, isLocked: true },
      },
      pools: [{ ...pool, entries: [], files: [] }],
    },
    'spare-passkey': {
      ...home,
      me: { ...me, restore: { ...restore, withoutOpener: ['02'], openingPasskeys: 1 } },
      ownPool: { ...ownPool, backup: { isOn: true } },
    },
    'new-device': {
      ...home,
      me: { ...me, firstSync: { deviceIds: ['d7', '3fa1'], poolIds: [pool.id] } },
      pools: [{ ...pool, entries: [], files: [] }],
    },
  } satisfies Record<string, ClientView>;
}
