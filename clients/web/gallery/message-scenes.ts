// Everything that a message can show, and a pool in which only owners write.

import type { ClientView, Entry, PersonView, PoolView, TextEntry } from '@rockpool/client-core';
import { ada, leo } from './example-members.ts';
import { me, NOW_MS } from './own-devices.ts';
import { idAt, withUnread } from './unread.ts';

const DEVICES: Readonly<Record<string, string>> = { a1: 'd1', b2: 'd3', c3: 'd4' };
const EMOJI = [...'👍🎉👀🔥🙏😂😮😢💯🙌'];

let next = 0;
function base(author: PersonView) {
  next += 1;
  const { userId } = author;
  const timeMs = NOW_MS - (30 - next) * 60_000;
  const deviceId = DEVICES[userId] ?? '';
  return { id: idAt(next), author, deviceId, mine: userId === me.userId, timeMs, heldByOthers: 2 };
}
function says(author: PersonView, text: string, more: Partial<TextEntry> = {}): TextEntry {
  return { ...base(author), kind: 'text', text, ...more };
}

const question = says(ada, 'Are we still on for **Thursday**?', {
  isPinned: true,
  reactions: [
    { emoji: '👍', userIds: [me.userId, leo.userId] },
    { emoji: '🎉', userIds: [ada.userId] },
  ],
});
const talk: readonly Entry[] = [
  question,
  says(leo, 'Bring:\n- boots\n- a *small* bucket\n> Low water is at `6:10`\n```\ntide(2*3)\n```'),
  says(leo, 'שלום 123', { replyTo: {} }),
  { ...base(me), kind: 'retracted', unreached: 2 },
  says(me, 'Yes, at seven', {
    replyTo: { entryId: question.id, author: ada, kind: 'text', text: question.text },
    versions: ['Yes, at six', 'Yes, at seven'].map((text) => ({ text, timeMs: NOW_MS })),
    seenBy: [ada.userId],
  }),
  says(ada, 'It is his birthday. Tell nobody!', { whisperTo: me }),
  says(leo, `@${me.name} can you drive?`, { mentions: [me.userId] }),
  says(leo, 'The car park closes at eight', { importance: { userIds: [leo.userId], missing: 1 } }),
];
const announcements: readonly Entry[] = [
  says(leo, 'May I say something?', { isUnpermitted: true }),
  says(me, 'Hello, I am new here', { isUnpermitted: true }),
  { ...base(leo), kind: 'retracted', by: ada },
  says(ada, 'The harbour is closed on Monday', {
    importance: { userIds: [ada.userId], missing: 0 },
    seenBy: [],
    reactions: EMOJI.map((emoji) => ({ emoji, userIds: [leo.userId] })),
    moreReactions: 9_990,
  }),
];

export function messageScenes(home: ClientView, pool: PoolView): Record<string, ClientView> {
  const withOwners = (...owners: readonly PersonView[]) =>
    pool.members.map((member) => {
      const isOwner = owners.some(({ userId }) => userId === member.userId);
      return { ...member, role: isOwner ? 'owner' : 'member', isRemovable: false } as const;
    });
  const rules = { writers: 'owners', history: 'all', confirmations: 1, keptDays: 0 } as const;
  const talking = withUnread(
    { ...pool, files: [], members: withOwners(me, leo), entries: talk },
    3,
  );
  const listening = { ...pool, files: [], members: withOwners(ada), entries: announcements, rules };
  return {
    messages: { ...home, pools: [talking] },
    announcements: { ...home, pools: [{ ...listening, role: 'member' }] },
  };
}
