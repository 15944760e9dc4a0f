// Finds new messages, files and members in the engine's view. Reports each once, in the order of the pool.

import type { ClientView, Entry, FileEntry, Id, PoolView } from '@rockpool/client-core';
import { allPools } from './pool-facts.ts';

export type News =
  | { readonly kind: 'entry'; readonly pool: PoolView; readonly entry: Entry }
  /** A file was downloaded completely. */
  | { readonly kind: 'received'; readonly pool: PoolView; readonly entry: FileEntry };

/** Entries that are remembered after they have left the view, because they return if newer ones are retracted. */
const FORMER_ENTRIES_MAX = 1_000;

interface ReportedPool {
  view: Pick<PoolView, 'entries' | 'files' | 'late'>;
  /** By entry; false for a file that is not downloaded completely yet. */
  readonly reported: Map<Id, boolean>;
}

export class EntryReport {
  readonly #pools = new Map<Id, ReportedPool>();
  readonly #sinceMs: number;

  /** Entries from before `sinceMs` are not reported. */
  constructor(sinceMs: number) {
    this.#sinceMs = sinceMs;
  }

  /** Returns what is new in this view. */
  update(view: ClientView): readonly News[] {
    return allPools(view).flatMap((pool) => this.#updatePool(pool, view.me?.deviceId));
  }

  #updatePool(pool: PoolView, ownDevice: Id | undefined): readonly News[] {
    const last: ReportedPool = this.#pools.get(pool.id) ?? {
      view: { entries: [], files: [] },
      reported: new Map(),
    };
    this.#pools.set(pool.id, last);
    const changed = [
      ...(pool.late === last.view.late ? [] : (pool.late ?? [])),
      ...changedPart(last.view.entries, pool.entries),
      ...changedPart(last.view.files, pool.files),
    ];
    last.view = pool;
    const news: News[] = [];
    for (const entry of changed) {
      const wasComplete = last.reported.get(entry.id);
      if (wasComplete === true) continue;
      const isComplete = entry.kind !== 'file' || entry.transfer.state === 'complete';
      const isFromChain = entry.kind === 'joined' || entry.kind === 'membership';
      const isOwn = isFromChain ? entry.mine : entry.deviceId === ownDevice;
      last.reported.set(entry.id, isComplete);
      const isNew = wasComplete === undefined;
      const isFromLastRun = isNew && entry.wasStored === true;
      if (isOwn || entry.timeMs < this.#sinceMs || isFromLastRun) continue;
      if (isNew) news.push({ kind: 'entry', pool, entry });
      if (isComplete && entry.kind === 'file') news.push({ kind: 'received', pool, entry });
    }
    forgetOldest(last);
    return news;
  }
}

/** Keeps memory from growing with the number of messages. */
function forgetOldest({ view: { entries, files }, reported }: ReportedPool): void {
  const keptMax = entries.length + files.length + FORMER_ENTRIES_MAX;
  if (reported.size < keptMax + FORMER_ENTRIES_MAX) return;
  const shown = new Set([...entries, ...files].map(({ id }) => id));
  for (const id of reported.keys()) {
    if (reported.size > keptMax && !shown.has(id)) reported.delete(id);
  }
}

/**
 * The entries in `now` between the common beginning and the common end of both lists. `now` may lack the oldest entries of
 * `before`, because a view drops them when new ones arrive.
 */
function changedPart(before: readonly Entry[], now: readonly Entry[]): readonly Entry[] {
  if (now === before) return [];
  const [first] = now;
  const kept = first === undefined ? before : before.slice(Math.max(0, before.indexOf(first)));
  const longer = now.length - kept.length;
  let from = 0;
  while (from < now.length && now[from] === kept[from]) from++;
  let end = now.length;
  while (end > from && end - longer > from && now[end - 1] === kept[end - 1 - longer]) end--;
  return now.slice(from, end);
}
