// [FOLD-25] Uploads what the backup lacks of a local folder copy, repacks bundles that are partly obsolete, and deletes
// bundles that are no longer needed.

import {
  bytes,
  bytesUpTo,
  decodeCbor,
  encodeCbor,
  equalBytes,
  map,
  oneOf,
  uint,
} from '@rockpool/protocol';
import { NotNow } from '../../../mailbox/task.ts';
import { type BundleContent, packBundle, unpackBundle } from '../bundle-file.ts';
import { itemsOf } from '../folder-index/backup-plan.ts';
import { IN_BACKUP, MANIFEST_BYTES_MAX } from '../limits.ts';
import type { BackupBundle, Upload } from './backup-bundles.ts';
import { PendingUploads } from './backup-debts.ts';
import type { BackupDeps, Copy } from './copy.ts';
import { type StoredFolder, UPLOAD_STATE_KEY } from './stored-folder.ts';
import { planTidying } from './tidying.ts';

export const begunSchema = map({
  v: oneOf(1),
  name: bytes(32),
  secret: bytes(32),
  head: bytesUpTo(MANIFEST_BYTES_MAX),
  size: uint(),
});

export class BackupSender {
  readonly debts: PendingUploads;
  readonly #deps: BackupDeps;
  readonly #stored: StoredFolder;
  readonly #copy: Copy;
  /** The current upload is kept across network failures, so that a long upload resumes where it stopped. */
  #currentUpload: { readonly upload: Upload; readonly content: BundleContent } | undefined;
  #hasResumed = false;
  #hasStoredUpload = false;
  #usualBytes = IN_BACKUP.usualBytes;
  #fullUntilMs = -Infinity;
  #tidiedMs = -Infinity;
  /** Counts the small bundles that remained after the last `tidy`. */
  #smallCount = 0;

  constructor(deps: BackupDeps, stored: StoredFolder, copy: Copy) {
    this.#deps = deps;
    this.#stored = stored;
    this.#copy = copy;
    this.debts = new PendingUploads(deps.backup, stored, copy);
  }

  get isUploading(): boolean {
    return this.#currentUpload !== undefined;
  }

  /** Returns whether the backup has refused an upload for lack of space. */
  get isRefused(): boolean {
    return this.#deps.openPool.scope.nowMs() < this.#fullUntilMs || this.#deps.backup.isFull;
  }

  /** Uploads one bundle, or returns false if none is due. `list` first fetches what other devices have uploaded. */
  async sendDue(list: () => Promise<void>): Promise<boolean> {
    const { debts } = this;
    const due = () => this.#copy.due(debts.sendable());
    if (!this.#hasResumed) await this.#resume();
    if (this.#currentUpload === undefined) {
      if (this.isRefused || due().length === 0) return false;
      await list();
      const { batches, files, isFull } = debts.pack(due(), this.#usualBytes);
      if (batches.length + files.size === 0) return false;
      const nowMs = Math.floor(this.#deps.openPool.deps.session.nowMs());
      this.#copy.onSending?.(isFull);
      this.#begin({ batches, files, times: batches.map(() => nowMs), get: this.#copy.get });
      this.#storeUploadState();
    }
    return this.#send();
  }

  /**
   * Deletes unneeded bundles and repacks partly obsolete ones. Resolves with true if that changed the backup. `isShort`
   * means that the backup is short of space.
   */
  async tidy(isShort: boolean, list: () => Promise<void>): Promise<boolean> {
    const [{ backup, openPool }, stored] = [this.#deps, this.#stored];
    const small = () => stored.listed().filter((it) => it.size < IN_BACKUP.smallBytes).length;
    const isDue =
      openPool.scope.nowMs() >=
        this.#tidiedMs + (isShort ? IN_BACKUP.listingMs : IN_BACKUP.tidyMs) ||
      small() > Math.max(IN_BACKUP.smallCountMax, this.#smallCount + IN_BACKUP.smallCountMax / 2) ||
      this.#replacedLost().length > 0;
    const isSettled = () =>
      this.debts.unnamed().length === 0 && stored.unread().every((it) => stored.isLost(it));
    if (!isDue || this.#currentUpload || !this.#hasResumed || !isSettled()) return false;
    await list();
    const heads = new Map(await this.#copy.heads.list());
    const listed = stored.listed().filter((it) => backup.isNamed(it));
    const bundles = listed.flatMap((it) => {
      const head = heads.get(it.key);
      return head ? [[it, head] as const] : [];
    });
    if (bundles.length < listed.length || !isSettled()) return false;
    const nowMs = openPool.deps.session.nowMs();
    const { needless, successor } = await planTidying({
      ...{ stored, bundles: bundles.reverse(), bytesMax: backup.bytesMax, get: this.#copy.get },
      inUse: itemsOf(this.#copy.index),
      sinceMs: {
        content: nowMs - (isShort ? IN_BACKUP.shortKeptMs : IN_BACKUP.keptMs),
        batches: nowMs - IN_BACKUP.keptMs,
      },
      mayChange: (it) =>
        backup.mayDrop(it) && it.timeMs <= nowMs - (backup.isOwn(it) ? 0 : IN_BACKUP.youngMs),
    });
    const gone = [...needless, ...this.#replacedLost()];
    if (gone.length > 0) await backup.drop(gone);
    await backup.dropUnfinished();
    if (gone.length > 0) await list();
    [this.#tidiedMs, this.#smallCount] = [openPool.scope.nowMs(), small()];
    if (successor) this.#begin(successor);
    if (successor && (await this.#send())) this.#tidiedMs = -Infinity;
    return gone.length > 0 || successor !== undefined;
  }

  close(): void {
    if (this.#currentUpload) this.#deps.backup.giveUp(this.#currentUpload.upload);
    this.#currentUpload = undefined;
  }

  /**
   * Returns the bundles that the server has lost and whose needed content is all in other bundles. The records of other
   * lost bundles must stay, because those bundles may reappear.
   */
  #replacedLost(): readonly BackupBundle[] {
    const [{ backup }, stored] = [this.#deps, this.#stored];
    const lost = stored.all().filter((it) => stored.isLost(it) && backup.mayDrop(it));
    if (lost.length === 0) return [];
    const [inUse, there] = [itemsOf(this.#copy.index), stored.items()];
    return lost.filter((bundle) => {
      const items = stored.itemsOfBundle(bundle);
      return items?.every((it) => there.has(it) || !inUse.has(it));
    });
  }

  #begin(content: BundleContent, earlier?: Upload): void {
    this.#currentUpload = { upload: this.#deps.backup.begin(earlier), content };
  }

  /**
   * Stores the state of a large upload, so that it resumes after a restart. Otherwise a laptop on a slow connection
   * might never finish uploading a film.
   */
  #storeUploadState(): void {
    if (this.#currentUpload === undefined) return;
    const { head, size } = packBundle(this.#currentUpload.content);
    this.#hasStoredUpload = size >= IN_BACKUP.resumedBytes;
    const row =
      this.#hasStoredUpload && encodeCbor({ v: 1, ...this.#currentUpload.upload, head, size });
    if (row) this.#copy.heads.put(UPLOAD_STATE_KEY, row);
  }

  async #resume(): Promise<void> {
    const [copy, row] = [this.#copy, this.#stored.begunRow];
    const read = row && decodeCbor(row, begunSchema, row.length);
    const { head, size = 0 } = read?.ok ? read.value : {};
    const content =
      head &&
      (await unpackBundle({ size, read: async (at, length) => head.subarray(at, at + length) }));
    const owed = new Set([...this.debts.owed().values()].flatMap(({ files }) => [...files.keys()]));
    const hashes = [...(content?.files.keys() ?? [])];
    [this.#hasResumed, this.#hasStoredUpload] = [true, row !== undefined];
    if (
      read?.ok &&
      content &&
      hashes.some((it) => owed.has(it)) &&
      hashes.every((it) => copy.has(it))
    )
      this.#begin(
        { ...content, get: copy.get },
        { name: read.value.name, secret: read.value.secret },
      );
    else this.#end();
  }

  #end(): void {
    this.close();
    if (this.#hasStoredUpload) this.#copy.heads.put(UPLOAD_STATE_KEY, undefined);
    this.#hasStoredUpload = false;
  }

  /** Returns false if the backup has no space for the bundle. */
  async #send(): Promise<boolean> {
    const [{ backup, openPool }, begun] = [this.#deps, this.#currentUpload];
    if (begun === undefined) return false;
    const file = packBundle(begun.content);
    try {
      await backup.send(this.#copy.id, begun.upload, file);
    } catch (cause) {
      if (cause instanceof NotNow && cause.reason !== 'full') throw cause;
      this.#end();
      // The usual cause is a file that changed while it was packed. The next bundle is smaller, so that a file that
      // keeps changing does not block the other files.
      this.#usualBytes = Math.min(this.#usualBytes, file.size) / 2;
      // Unless the servers report the free space, each retry is a wasted upload, so the pause is longer.
      const pauseMs = backup.lastFreeBytes === undefined ? IN_BACKUP.listingMs : IN_BACKUP.pauseMs;
      if (cause instanceof NotNow) this.#fullUntilMs = openPool.scope.nowMs() + pauseMs;
      await backup.dropUnfinished();
      if (cause instanceof NotNow) return false;
      throw cause;
    }
    const bundle = this.#stored.all().find(({ name }) => equalBytes(name, begun.upload.name));
    if (bundle) await this.#stored.track(bundle, file.head);
    this.#end();
    this.#usualBytes = IN_BACKUP.usualBytes;
    return true;
  }
}
