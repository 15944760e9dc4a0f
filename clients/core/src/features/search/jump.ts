// Shows an old message and its neighbours, without reading what lies between them and the newest entries.

import { countBefore } from '../../base/sorted-index.ts';
import type { TimeSpan } from '../../pool/entries/earlier-entries.ts';
import type { PoolWithLogs, PoolWithMessages } from '../../pool/open-pool.ts';
import { entryId } from '../../records/logs/entry-id.ts';
import type { Summary } from '../../records/logs/log-summaries.ts';
import type { Entry, Id } from '../../view/entries.ts';
import type { JumpTarget } from './api.ts';
import { ENTRIES_PER_JUMP } from './limits.ts';
import type { SearchIndex } from './search-index.ts';

export interface JumpDeps {
  /** Returns whether the pool's search index is in memory. */
  hasIndex(): boolean;
  index(): SearchIndex;
  /** Returns whether a newer jump has started in the meantime. */
  isReplaced(): boolean;
}

/** Resolves with the id of the target entry. If the target is a time, the target entry is the first entry from that time on. */
export async function jump(
  openPool: PoolWithMessages & PoolWithLogs,
  to: JumpTarget,
  deps: JumpDeps,
): Promise<Id | undefined> {
  const entry = await entryOf(openPool, to);
  const wanted = entry?.id;
  const timeMs = 'timeMs' in to ? to.timeMs : entry?.timeMs;
  if (timeMs === undefined) return undefined;
  const { window } = openPool.entries;
  const isInView = () => !window.hasOlder || (window.newest()[0]?.timeMs ?? Infinity) < timeMs;
  // Wait for the newest entries before building the search index. A page that restores its scroll position usually
  // wants one of them, and then needs no index.
  if (!isInView() && wanted !== undefined && !deps.hasIndex()) await window.filled;
  if (!isInView() && !deps.isReplaced()) await showAround(openPool, deps.index(), timeMs);
  const { earlier, entries } = openPool.view();
  const isWanted = (it: Entry) => (wanted ? it.id === wanted : it.timeMs >= timeMs);
  return ((isInView() ? undefined : earlier?.entries.find(isWanted)) ?? entries.find(isWanted))?.id;
}

async function entryOf(
  openPool: PoolWithMessages & PoolWithLogs,
  to: JumpTarget,
): Promise<Entry | undefined> {
  const entryAt = async (id: Id) => openPool.entry(id) ?? (await openPool.message(id)).entry;
  if ('firstUnread' in to) return openPool.unread.first(entryAt);
  return 'entryId' in to ? entryAt(to.entryId) : undefined;
}

async function showAround(
  openPool: PoolWithMessages & PoolWithLogs,
  index: SearchIndex,
  timeMs: number,
): Promise<void> {
  const { entries, keeping } = openPool;
  const { window, aggregations } = entries;
  do await index.read(1, keeping.deletedBeforeMs);
  while (index.progress.read < index.progress.stored && !window.isClosed);
  const { startMs } = keeping;
  const all = index.candidates().filter((it) => it.about === '' && it.timeMs >= startMs);
  const { span, messages } = spanAround(all, timeMs);
  await window.earlier.show(span, async () => {
    await openPool.logs.reader.showAt(messages.map(({ logKey, seq }) => [logKey, seq]));
    const ids = messages.map(({ logKey, seq }) => entryId(logKey, seq));
    await index.readRelations(ids.flatMap((id) => aggregations.idsWithUnreadRelations(id)));
  });
}

/** `all` must be sorted newest first. Messages with the same timestamp are either all inside the span or all outside it. */
function spanAround(all: readonly Summary[], timeMs: number) {
  const at = countBefore(all, (it) => it.timeMs >= timeMs);
  const toMs = all[Math.max(0, at - ENTRIES_PER_JUMP)]?.timeMs ?? timeMs;
  const fromMs = all[at + ENTRIES_PER_JUMP]?.timeMs ?? 0;
  const start = countBefore(all, (it) => it.timeMs > toMs);
  const end = countBefore(all, (it) => it.timeMs >= fromMs);
  const [newerMs, olderMs] = [all[start - 1]?.timeMs, all[end]?.timeMs];
  const span: TimeSpan = { olderMs, newerMs };
  return { span, messages: all.slice(start, end) };
}
