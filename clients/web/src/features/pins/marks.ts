// Sorts a pool's pinned and important messages into the groups that the page shows.

import type { FileEntry, PoolView, TextEntry } from '@rockpool/client-core';

export type Marked = TextEntry | FileEntry;

/** Returns the messages newest first, without those of blocked people. */
export function marksOf(pool: Pick<PoolView, 'marked' | 'ignored' | 'role' | 'members'>) {
  const all = (pool.marked ?? [])
    .filter(({ author }) => pool.ignored[author.userId]?.how !== 'blocked')
    .reverse();
  const myId = pool.members.find(({ isMe }) => isMe)?.userId ?? '';
  const unconfirmed = all.filter(
    (it) => pool.role === 'owner' && it.importance && !isImportant(it),
  );
  return {
    shown: all.filter((it) => it.isPinned || isImportant(it)),
    /** The messages that more owners must confirm before they count as important. Only owners see these. */
    unconfirmed,
    waitingForMe: unconfirmed.filter(({ importance }) => !importance?.userIds.includes(myId)),
  };
}

export function isImportant({ importance }: Marked): boolean {
  return importance?.missing === 0;
}
