// [FILE-26] Tags old file offers that need no more work as settled in the record index, so that the pool does not load
// them the next time it opens.

import { logOf } from '../../base/log.ts';
import type { Row } from '../../base/store/row-writer.ts';
import { isImported } from '../../blocks/folders/imported.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { entryId, recordPlace } from '../../records/logs/entry-id.ts';
import type { Id } from '../../view/entries.ts';
import { isRecent, type OfferedFile, type Offers } from '../offers.ts';
import { SETTLED_FILES_MIN } from './limits.ts';

export interface SettlingRule {
  /** Returns whether `isDone` can judge the offer. */
  knows(offer: OfferedFile): boolean;
  isDone(offer: OfferedFile): boolean;
  /**
   * Returns the changed rows of the stored listing, which justify the settled offers. Returns undefined if no offer may
   * be settled now.
   */
  rows(isSettled: (entryId: Id) => boolean): readonly Row[] | undefined;
}

/**
 * Offers are unsettled before the rule's rows are stored, and are settled only afterwards, so a crash never leaves an
 * offer wrongly settled.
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
    old.flatMap((it) => (!isLookedFor(it) && rule.isDone(it) ? it.entry.id : [])),
  );
  const settles =
    history.hasSettled || (!deps.platform.readsAllFiles && done.size >= SETTLED_FILES_MIN);
  const marked = settles ? await logs.reader.positionsOf('file') : [];
  const unsettled = new Set(marked.map((it) => entryId(...it)));
  const undone = old.filter(({ entry }) => !done.has(entry.id) && !unsettled.has(entry.id));
  if (settles) await logs.reader.settle(undone.map(placed), false);
  // The person may have left the pool, and its data may have been erased in the meantime.
  const rows = !openPool.scope.isClosed && rule.rows((id) => settles && done.has(id));
  if (!rows) return;
  const settled = old.filter(({ entry }) => done.has(entry.id) && unsettled.has(entry.id));
  const save = async () => {
    await deps.writer.putAll(rows);
    if (settled.length > 0 && !openPool.scope.isClosed) await history.settle(settled.map(placed));
  };
  await save().catch(logOf(deps.platform, 'backup').warning('The list of files was not stored.'));
}

/**
 * Returns true for entries that the UI searches for among the files even when they are not shown. Such entries are
 * never settled.
 */
function isLookedFor({ entry }: OfferedFile): boolean {
  return 'recipients' in entry || !!entry.isPinned || !!entry.folder || isImported(entry);
}

function placed({ entry, file }: OfferedFile) {
  return { position: recordPlace(entry.id), root: file.root };
}
