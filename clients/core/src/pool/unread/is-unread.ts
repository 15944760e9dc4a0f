import { recordPlace } from '../../records/logs/entry-id.ts';
import type { Id } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';
import { has } from './runs.ts';

/** Whether an entry is one of those that `unread` counts. */
export function isUnread({ unreadRuns }: Pick<PoolView, 'unreadRuns'>, entryId: Id): boolean {
  if (unreadRuns === undefined) return false;
  const [logKey, seq] = recordPlace(entryId);
  return has(unreadRuns[logKey] ?? [], seq);
}
