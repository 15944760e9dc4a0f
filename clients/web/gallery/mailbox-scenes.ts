// The marks of messages, and all that a page says about the mailbox.

import type { ClientView, Entry, FileEntry, PoolView, TextEntry } from '@rockpool/client-core';
import { ada, leo } from './example-members.ts';
import { me, NOW_MS } from './own-devices.ts';
import { idAt, LOG } from './unread.ts';

type Mailbox = NonNullable<PoolView['mailbox']>;

const OFFER = { fileBytesMax: 1_000_000_000, usedPercent: 12 };

function says(seq: number, text: string, more: Partial<TextEntry> = {}): TextEntry {
  const by = { author: me, deviceId: me.deviceId, mine: true };
  return { ...by, id: idAt(seq), kind: 'text', text, timeMs: NOW_MS, heldByOthers: 0, ...more };
}

function offers(seq: number, name: string, size: number): FileEntry {
  const { text: _, ...message } = says(seq, '');
  const counts = { bytesPerSecond: 0, bytesThroughServer: 0, bytesSent: 0, completeOn: 1 };
  const unsent = { isUnsent: true, sources: [], delivery: { devices: 0, bytes: 0 } } as const;
  const transfer = { state: 'complete', bytesHeld: size, ...counts, ...unsent } as const;
  return { ...message, kind: 'file', name, size, mediaType: 'video/mp4', transfer };
}

export function mailboxScenes(home: ClientView, base: PoolView): Record<string, ClientView> {
  const files = [offers(4, 'seals.mp4', 48_000_000), offers(5, 'whole-day.mp4', 3_200_000_000)];
  const texts = [
    says(0, 'Shall we go on Saturday?', { heldByOthers: 2, seenBy: [ada.userId] }),
    says(1, 'The boat leaves at nine', { heldByOthers: 2 }),
    says(2, 'Bring boots', { heldByOthers: 1 }),
    says(3, 'And a bucket'),
  ];
  const members = base.members.map((member) => {
    const devices = member.devices.map((it) => ({ ...it, path: 'offline' as const }));
    return member.isMe ? member : { ...member, online: false, devices };
  });
  const delivery = [
    { id: ada.userId, name: ada.name, waiting: 1, lengths: { [LOG]: 3 } },
    { id: leo.userId, name: leo.name, waiting: 2, lengths: { [LOG]: 2 } },
  ];
  const on: Mailbox = {
    isOn: true,
    uploaded: { [LOG]: [[0, 6]] },
    files: {
      [idAt(4)]: { state: 'uploading', bytes: 19_000_000 },
      [idAt(5)]: { state: 'tooLarge' },
    },
  };
  const scene = (pool: Partial<PoolView>, entries: readonly Entry[] = texts): ClientView => ({
    ...home,
    me: { ...me, mailbox: { ...OFFER, ...(pool.mailbox?.error === 'down' && { isDown: true }) } },
    server: { ...home.server, isAdmin: true },
    pools: [{ ...base, members, delivery, entries, files: [], ...pool }],
  });
  const asMember = {
    role: 'member',
    members: members.map(
      (it) => ({ ...it, role: it.userId === ada.userId ? 'owner' : 'member' }) as const,
    ),
  } as const;
  const errors = (['down', 'full', 'emptied', 'faulty'] as const).map((error) => [
    `mailbox-${error}`,
    scene({ mailbox: { ...on, uploaded: {}, error } }),
  ]);
  return {
    mailbox: scene({ mailbox: on }),
    'mailbox-files': scene({ mailbox: on, files }, [...texts, ...files]),
    'backup-full': scene({ mailbox: on, backup: { isOn: true, error: 'full' } }),
    'backup-at-limit': scene({ mailbox: on, backup: { isOn: true, error: 'atLimit' } }),
    'mailbox-offer': scene({}),
    'mailbox-offer-member': scene(asMember),
    'mailbox-key': scene(
      { ...asMember, hasInventedName: true, mailbox: { ...on, waitsForKey: true } },
      [],
    ),
    'mailbox-new-phone': scene({ createdMs: 0, mailbox: { ...on, mayLackOwn: true } }, []),
    ...Object.fromEntries(errors),
  };
}
