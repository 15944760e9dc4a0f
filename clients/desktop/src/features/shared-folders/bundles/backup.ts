// [FOLD-25] Connects a computer's copy of a folder to the folder's backup, and decides when this computer uploads.

import { FolderBackup, IN_BACKUP } from '@rockpool/client-core/folders';
import { BUNDLES, VERSIONS_MAX } from '../limits.ts';
import { readChunk } from '../read-chunk.ts';
import { BundlePace } from './bundle-pace.ts';
import { keepOutranked } from './outranked.ts';
import type { BundlesDeps } from './sender.ts';

export const HEAD_ROWS = 'p/';

export class ComputerBackup extends FolderBackup {
  readonly #deps: BundlesDeps;
  readonly #slot: UploadSlot;
  /** Identifies the states of the index and the backup that `keepOutranked` searched last, so that the search is not repeated. */
  #searched: readonly [string, object] | undefined;
  /**
   * Remembers the last report of this run. A report may have no effect, for example after a record from a clock that is
   * ahead, and must then not be repeated.
   */
  #reported: string | undefined;

  /** `isRunning` returns true if the folder is working and knows what is on its disk. */
  constructor(deps: BundlesDeps, isRunning: () => boolean) {
    const { folder, mail, topic, onNewer } = deps;
    const { ledger, bin, stop, wake } = folder.context;
    const { batches, rows } = ledger;
    const slot = new UploadSlot(deps, () => this.stored.all().at(-1)?.key);
    let earliestMs = Infinity;
    const isShared = (path: string) => !ledger.held(path)?.isUnshared;
    super(mail, {
      ...{ id: folder.settings.id, definition: folder.settings.definition },
      ...{ topic, onNewer, index: ledger.index },
      heads: {
        list: () => rows.list(HEAD_ROWS),
        put: (key, head) => {
          rows.put(HEAD_ROWS + key, head);
          wake();
        },
      },
      add: (bytes, changes, madeMs) => {
        if (ledger.index.size >= VERSIONS_MAX || stop.aborted) return false;
        ledger.addBatch(bytes, changes, { madeMs });
        earliestMs = Math.min(earliestMs, madeMs);
        return true;
      },
      revision: () => `${batches.newestSeq} ${ledger.generation.number} ${ledger.counts.files}`,
      has: (item) =>
        batches.has(item) ||
        Iterator.from(ledger.pathsOf(item)).some(isShared) ||
        bin.find(item) !== undefined,
      batch: (id) => batches.get(id),
      get: async (hash, chunk) => {
        stop.throwIfAborted();
        const content = readChunk(folder.context, hash, chunk);
        return content && new Uint8Array(content);
      },
      due: (ids) => slot.due(ids),
      onSending: (isFull) => slot.pace.onSending(isFull),
      mayWork: (work) =>
        work === 'read'
          ? !folder.settings.isPaused && !stop.aborted
          : isRunning() && folder.context.mayWrite() && !folder.puller.isBusy,
      onChanged: (hasRead) => {
        if (hasRead) folder.puller.retry('unavailable');
        // [FOLD-14] The history can start earlier, because the backup has all batches of the last 30 days.
        if (earliestMs < (folder.settings.historySinceMs ?? Infinity) && this.reading === 'done')
          folder.change({ historySinceMs: earliestMs }).catch(folder.context.fail);
        // The folder is woken, because the end of its next pass notifies everything that shows the state.
        wake();
      },
    });
    this.#deps = deps;
    this.#slot = slot;
  }

  /** Ends the pause between bundles, and the wait for other devices. Unlike `hurry`, this method is safe to call repeatedly. */
  endPause(): void {
    if (this.#slot.isHurried) return;
    this.#slot.isHurried = true;
    this.check();
  }

  override hurry(): void {
    this.endPause();
    super.hurry();
  }

  /**
   * [FOLD-17] Tells the pool whether the backup has all of this computer's copy of the folder. All members store each
   * report, so saving a small change causes no report.
   */
  async report(): Promise<void> {
    const { folder, mail, topic, computers } = this.#deps;
    const [state, own] = [this.state(), computers().find(({ device }) => device === topic.self)];
    if (state === undefined) this.#reported = undefined;
    if (state === undefined || !own?.writes) return;
    const isAll = !folder.isBusy && state.reading === 'done' && this.lacked()?.size === 0;
    const isStuck = state.files > 0 && state.error !== undefined;
    const isBehind = isStuck || state.bytes >= IN_BACKUP.resumedBytes;
    const { number, ms, writes, isAllBackedUp } = own;
    const report = `${number} ${!isAllBackedUp}`;
    if (!(isAllBackedUp ? isBehind : isAll) || this.#reported === report) return;
    await mail.records.tell(folder.settings.definition, { number, ms, writes }, !isAllBackedUp);
    this.#reported = report;
  }

  /**
   * [FOLD-25] Makes conflict copies of the backup's outranked versions whose authors are offline, because the computer
   * that would normally make the copy may never return.
   */
  async keepOutranked(): Promise<void> {
    const { folder, mail, topic, computers } = this.#deps;
    const { batches } = folder.context.ledger;
    if (!this.isOn || this.reading !== 'done' || folder.puller.isBusy) return;
    const there = this.stored.items();
    const on = computers().filter(
      (it) => it.device === topic.self || !mail.bundles.isAway(it.device),
    );
    const key = `${batches.newestSeq} ${on.length}`;
    if (this.#searched?.[0] === key && this.#searched[1] === there) return;
    this.#searched = [key, there];
    const lost = (await this.stored.outranked()).filter(({ batch }) => {
      const author = topic.describe(batches.authorOf(batch) ?? '').id;
      return !on.some(({ device }) => device === author);
    });
    await keepOutranked(folder, lost);
  }
}

class UploadSlot {
  readonly pace: BundlePace;
  /** While this flag is set, uploads skip all pauses. The flag is cleared once no batch is owed to the backup. */
  isHurried = false;
  readonly #deps: BundlesDeps;
  readonly #newest: () => string | undefined;
  /** Records since when the other devices have added nothing to the backup, although the upload is their job. */
  #waiting: { readonly newest: string | undefined; readonly sinceMs: number } | undefined;

  constructor(deps: BundlesDeps, newest: () => string | undefined) {
    this.#deps = deps;
    this.#newest = newest;
    this.pace = new BundlePace(deps.folder, BUNDLES.pauseMs);
  }

  due(owed: ReadonlySet<string>): readonly string[] {
    const { batches } = this.#deps.folder.context.ledger;
    const ids =
      owed.size === 0 ? [] : batches.ids().filter((it) => owed.has(it) && batches.isStored(it));
    this.isHurried &&= owed.size > 0;
    if (this.isHurried) return ids;
    const own = this.#ownShareOf(ids);
    const due = this.#hasWaitedFor(ids.length - own.length) ? ids : own;
    if (due.length === 0) this.pace.onNothingDue();
    return due.length > 0 && this.pace.isTime() ? due : [];
  }

  /**
   * Returns the batches that this device should upload. A batch is uploaded by its author while the author is online,
   * and otherwise by the computer with the lowest number. An on-demand device can upload a batch only while it still
   * has the batch's bundle.
   */
  #ownShareOf(ids: readonly string[]): readonly string[] {
    const { folder, mail, topic, computers } = this.#deps;
    const uploads = (device: string) => device === topic.self || !mail.bundles.isAway(device);
    const on = computers().filter((it) => it.writes && uploads(it.device));
    const [first] = on.toSorted((a, b) => a.number - b.number);
    const ofOnDemandDevices = mail.bundles
      .all(folder.settings.id)
      .filter(({ to }) => to === undefined);
    const offered = new Set(ofOnDemandDevices.flatMap(({ batches }) => batches));
    return ids.filter((id) => {
      const author = topic.describe(folder.context.ledger.batches.authorOf(id) ?? '').id;
      const isKept = offered.has(id) || on.some(({ device }) => device === author);
      return (isKept && uploads(author) ? author : first?.device) === topic.self;
    });
  }

  #hasWaitedFor(othersCount: number): boolean {
    const { clock, wake } = this.#deps.folder.context;
    const [nowMs, newest] = [clock.nowMs(), this.#newest()];
    if (othersCount === 0 || this.#waiting?.newest !== newest) this.#waiting = undefined;
    if (othersCount === 0) return false;
    this.#waiting ??= { newest, sinceMs: nowMs };
    const leftMs = this.#waiting.sinceMs + IN_BACKUP.othersTurnMs - nowMs;
    if (leftMs > 0) wake(leftMs);
    return leftMs <= 0;
  }
}
