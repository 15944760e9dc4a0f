// [FILE-26] Tags old file offers that need no more work as settled in the record index, so that the pool does not load
// them the next time it opens.

import { logOf } from '../../base/log.ts';
import type { Row } from '../../base/store/row-writer.ts';
import { isImported } from '../../blocks/folders/imported.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { entryId, positionOfEntry } from '../../records/logs/entry-id.ts';
import type { Id } from '../../view/entries.ts';
import { isRecent, type OfferedFile, type Offers } from '../offers.ts';
import { SETTLED_FILES_MIN } from './limits.ts';

export interface SettlingRule {
  /** Returns whether `isDone` can judge the offer. */
  knows(offer: OfferedFile): boolean;
  isDone(offer: OfferedFile): boolean;
  /**
   * Returns the changes to the cached listing of the backup, which must be stored before any offer is marked as
   * settled. Returns undefined if no offer may be settled now.
   */
  rows(isSettled: (entryId: Id) => boolean): readonly Row[] | undefined;
}

/**
 * Writes in three steps, so that a crash never leaves an offer wrongly marked as settled: it clears outdated marks,
 * stores `rule.rows`, and only then sets the new marks.
 */
export async function settleOffers(
  openPool: OpenPool,
  offers: Offers,
  rule: SettlingRule,
): Promise<void> {
  const { history, logs, deps } = openPool;
  await openPool.allEntries();
  await deps.swarm.offersProcessed();
  const old = offers
    .all()
    .filter((it) => !it.entry.whisperTo && !isRecent(openPool, it) && rule.knows(it));
  const done = new Set(
    old.flatMap((it) => (!mustStayLoaded(it) && rule.isDone(it) ? it.entry.id : [])),
  );
  const settles =
    history.hasSettled || (!deps.platform.readsAllFiles && done.size >= SETTLED_FILES_MIN);
  const marked = settles ? await logs.reader.positionsOf('file') : [];
  const unsettled = new Set(marked.map((it) => entryId(...it)));
  const undone = old.filter(({ entry }) => !done.has(entry.id) && !unsettled.has(entry.id));
  if (settles) await logs.reader.settle(undone.map(positionAndRoot), false);
  // The person may have left the pool, and its data may have been erased in the meantime.
  const rows = !openPool.scope.isClosed && rule.rows((id) => settles && done.has(id));
  if (!rows) return;
  const settled = old.filter(({ entry }) => done.has(entry.id) && unsettled.has(entry.id));
  const save = async () => {
    await deps.writer.putAll(rows);
    if (settled.length > 0 && !openPool.scope.isClosed)
      await history.settle(settled.map(positionAndRoot));
  };
  await save().catch(logOf(deps.platform, 'backup').warning('The list of files was not stored.'));
}

/**
 * Returns true for offers, such as pinned files and folders, that must be loaded even when their messages are not on
 * screen. They are never settled.
 */
function mustStayLoaded({ entry }: OfferedFile): boolean {
  return 'recipients' in entry || !!entry.isPinned || !!entry.folder || isImported(entry);
}

function positionAndRoot({ entry, file }: OfferedFile) {
  return { position: positionOfEntry(entry.id), root: file.root };
}
