import type { Entry, Id, PoolView } from '@rockpool/client-core';

/** How many messages were unread when `newestId` was the newest entry. */
export interface UnreadMark {
  readonly count: number;
  readonly newestId: Id | undefined;
}

/** The engine only counts unread messages, so the first is found by counting back. Undefined if it is older than the view. */
export function firstUnread(
  { entries, ignored, hasOlder }: Pick<PoolView, 'entries' | 'ignored' | 'hasOlder'>,
  mark: UnreadMark,
): Id | undefined {
  const counts = (entry: Entry) =>
    !entry.mine &&
    ignored[entry.author.userId] === undefined &&
    (entry.kind === 'text' || entry.kind === 'file'
      ? !entry.isUnpermitted
      : entry.kind === 'unreadable');
  let left = mark.count;
  let first: Id | undefined;
  for (let at = entries.findLastIndex(({ id }) => id === mark.newestId); at >= 0; at -= 1) {
    const entry = entries[at];
    if (entry === undefined || !counts(entry)) continue;
    first = entry.id;
    left -= 1;
    if (left === 0) return first;
  }
  return hasOlder ? undefined : first;
}
