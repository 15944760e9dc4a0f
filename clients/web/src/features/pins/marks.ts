import type { FileEntry, PoolView, TextEntry } from '@rockpool/client-core';

export type Marked = TextEntry | FileEntry;

/** The marked messages of a pool as this person sees them, the newest first. */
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
    /** Only for owners. */
    unconfirmed,
    waitingForMe: unconfirmed.filter(({ importance }) => !importance?.userIds.includes(myId)),
  };
}

export function isImportant({ importance }: Marked): boolean {
  return importance?.missing === 0;
}
