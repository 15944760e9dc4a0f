// Decides what the tray's icon and menu show.

import type { ClientView } from '@rockpool/client-core';
import { unreadCount } from '@rockpool/client-core/updates';
import type { Menu } from './icon-messages.ts';
import type { SyncState } from './sync-state.ts';
import type { Texts } from './texts.ts';

export interface TrayFacts {
  readonly view: ClientView;
  readonly isPaused: boolean;
  readonly needsAttention: boolean;
  readonly sync?: SyncState | undefined;
}

export function menuOf(facts: TrayFacts, texts: Texts): Menu {
  const { view, isPaused, needsAttention } = facts;
  // A pause of all transfers has its own status line and icon, so the folders' paused state is not shown as well.
  const sync = isPaused && facts.sync === 'paused' ? undefined : facts.sync;
  const { status } = view.server;
  const unread = unreadCount(view);
  const isRinging = view.pools.some((pool) => pool.incomingCall);
  const ofCall = [
    { id: 'call', label: texts.showCall },
    { id: 'decline', label: texts.decline },
  ] as const;
  const lines = [
    ...(isRinging ? [texts.ringing] : []),
    view.server.versionError ? texts.otherVersion : texts[status],
    ...(isPaused ? [texts.paused] : []),
    ...(sync === undefined ? [] : [texts[`folders.${sync}`]]),
    ...(unread > 0 ? [texts.unread(unread)] : []),
  ];
  return {
    appearance: {
      isOnline: status === 'online',
      isPaused,
      hasUpdates: unread > 0 || needsAttention,
      sync,
    },
    count: unread > 0 ? `${unread}` : '',
    lines,
    actions: [
      ...(isRinging ? ofCall : []),
      ...(needsAttention ? [{ id: 'attention', label: texts.attention } as const] : []),
      { id: 'open', label: texts.open },
      isPaused ? { id: 'resume', label: texts.resume } : { id: 'pause', label: texts.pause },
      { id: 'quit', label: texts.quit },
    ],
  };
}
