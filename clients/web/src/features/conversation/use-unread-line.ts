import type { Id, PoolView } from '@rockpool/client-core';
import { useMemo, useState } from 'react';
import { firstUnread, type UnreadMark } from './first-unread.ts';

export interface UnreadLine {
  /** The first unread message, once it is in the view. */
  readonly entryId: Id | undefined;
  readonly count: number;
}

/** The line stays after the messages count as read, until the person writes or other messages arrive unseen. */
export function useUnreadLine(pool: PoolView): UnreadLine {
  const { entries, ignored, hasOlder = false, unread } = pool;
  const newest = entries.at(-1);
  const [mark, setMark] = useState<UnreadMark>();
  const isNews = newest?.id !== mark?.newestId;
  if (unread > 0 && (isNews || unread !== mark?.count)) {
    setMark({ count: unread, newestId: newest?.id });
  } else if (mark !== undefined && isNews && newest?.mine) setMark(undefined);
  const entryId = useMemo(
    () => mark && firstUnread({ entries, ignored, hasOlder }, mark),
    [entries, ignored, hasOlder, mark],
  );
  return { entryId, count: mark?.count ?? 0 };
}
