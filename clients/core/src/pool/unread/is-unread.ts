// Tests whether an entry is unread, from a pool's view.

import { positionOfEntry } from '../../records/logs/entry-id.ts';
import type { Id } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';
import { has } from './runs.ts';

/** Returns true if the entry is among the messages that the view's `unread` counts. */
export function isUnread({ unreadRuns }: Pick<PoolView, 'unreadRuns'>, entryId: Id): boolean {
  if (unreadRuns === undefined) return false;
  const [logKey, seq] = positionOfEntry(entryId);
  return has(unreadRuns[logKey] ?? [], seq);
}
