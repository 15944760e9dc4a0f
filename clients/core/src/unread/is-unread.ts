import type { Id } from '../entry-view.ts';
import { recordPlace } from '../messages/entry-id.ts';
import type { PoolView } from '../pool-view.ts';
import { has } from './runs.ts';

/** Whether an entry is one of those that `unread` counts. */
export function isUnread({ unreadRuns }: Pick<PoolView, 'unreadRuns'>, entryId: Id): boolean {
  if (unreadRuns === undefined) return false;
  const [logKey, seq] = recordPlace(entryId);
  return has(unreadRuns[logKey] ?? [], seq);
}
