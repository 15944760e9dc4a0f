// A private chat, the request for one, a former one, and a list with pinned and archived pools.

import type { ClientView, PersonView, PoolView, TextEntry } from '@rockpool/client-core';
import { ada, leo } from './example-members.ts';
import { me, NOW_MS } from './own-devices.ts';
import { idAt, withUnread } from './unread.ts';

/** Beyond the entries of the example pool. */
let next = 20_000;
function says(author: PersonView, text: string, more: Partial<TextEntry> = {}): TextEntry {
  const facts = { id: idAt(next++), deviceId: '', timeMs: NOW_MS, heldByOthers: 1 };
  return { ...facts, kind: 'text', author, mine: author === me, text, ...more };
}

export function chatScenes(home: ClientView, pool: PoolView): Record<string, ClientView> {
  const chat: PoolView = {
    ...pool,
    ...{ id: 'p3', name: ada.name, hue: ada.hue, files: [], invites: [] },
    chat: { partner: ada, state: 'open', replaces: [] },
    members: pool.members.slice(0, 2),
    entries: [
      says(ada, 'Who has the key?', { whisperTo: me, isInChat: true }),
      says(me, 'I do, and I bring it along'),
    ],
  };
  const invite = says(leo, '', { whisperTo: me, isChatInvite: true });
  const messages = [says(leo, 'Can you keep a secret?', { whisperTo: me })];
  const entries = [...pool.entries, invite, ...messages];
  const asked = withUnread({ ...pool, entries, chatRequests: [{ invite, messages }] }, 1);
  const crowd = Array.from({ length: 9 }, (_, at) =>
    pool.members.slice(2).map((it) => ({ ...it, userId: `crowd${at}`, name: `Seal ${at + 1}` })),
  );
  const addsTo = { poolId: 'p4', name: 'Tide watchers', isRequest: true } as const;
  const anew = says(leo, '', { whisperTo: me, addsTo });
  const restore = { isOn: true, openingPasskeys: 1, passkeys: 1, paperKeyOpens: true };
  return {
    chat: { ...home, pools: [chat] },
    'chat-without-backup': {
      ...home,
      me: { ...me, restore: { ...restore, state: 'saved' } },
      pools: [{ ...chat, role: 'owner' }],
    },
    'chat-request': { ...home, pools: [asked] },
    'lone-owner': {
      ...home,
      pools: [
        { ...pool, asksForOwner: true, entries: [...pool.entries, anew], poolRequests: [anew] },
      ],
    },
    'chat-opened': { ...home, pools: [{ ...pool, wasChatUntil: leo }] },
    archived: {
      ...home,
      pools: [
        { ...pool, listPlace: 'pinned', members: [...pool.members, ...crowd.flat()] },
        chat,
        ...home.pools.slice(1).map((it) => ({ ...it, listPlace: 'archived' as const })),
      ],
    },
  };
}
