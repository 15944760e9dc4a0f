// [FILE-26] Notes in the index the old offers for which nothing is left to do, so that the next opening leaves them out.

import { logOf } from '../../base/log.ts';
import type { Row } from '../../base/store/row-writer.ts';
import { isImported } from '../../blocks/folders/imported.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { entryId, recordPlace } from '../../records/logs/entry-id.ts';
import type { Id } from '../../view/entries.ts';
import { isRecent, type OfferedFile, type Offers } from '../offers.ts';
import { SETTLED_FILES_MIN } from './limits.ts';

export interface SettlingRule {
  /** Whether `isDone` can judge the offer. */
  knows(offer: OfferedFile): boolean;
  isDone(offer: OfferedFile): boolean;
  /** The changes of the stored list that vouch for the settled offers. Undefined if none may be settled now. */
  rows(isSettled: (entryId: Id) => boolean): readonly Row[] | undefined;
}

/** Offers become unsettled before the rule's rows are stored, and settled only after them. So a crash leaves no wrong one settled. */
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
  // The pool may have been left and erased meanwhile.
  const rows = !openPool.scope.isClosed && rule.rows((id) => settles && done.has(id));
  if (!rows) return;
  const settled = old.filter(({ entry }) => done.has(entry.id) && unsettled.has(entry.id));
  const save = async () => {
    await deps.writer.putAll(rows);
    if (settled.length > 0 && !openPool.scope.isClosed) await history.settle(settled.map(placed));
  };
  await save().catch(logOf(deps.platform, 'backup').warning('The list of files was not stored.'));
}

/** Pages look for these entries among the files, also when they are not shown. */
function isLookedFor({ entry }: OfferedFile): boolean {
  return 'recipients' in entry || !!entry.isPinned || !!entry.folder || isImported(entry);
}

function placed({ entry, file }: OfferedFile) {
  return { position: recordPlace(entry.id), root: file.root };
}
