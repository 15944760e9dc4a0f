// [BKP-11] [BKP-12] Lists, uploads and verifies the files in a pool backup. Files are listed separately from records,
// so that no message waits for the file listing.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { BLOCK_BYTES, leafInput, toHex } from '@rockpool/protocol';
import type { Range } from '@rockpool/protocol/mailbox';
import { positionOfEntry } from '../../records/logs/entry-id.ts';
import type { Id } from '../../view/entries.ts';
import { FileFetcher } from '../fetch-files.ts';
import { blocksIn, covers } from '../file-routes.ts';
import { HelperTurns } from '../helper-turns.ts';
import { PUT_BLOCKS_MAX, READ_BLOCKS_MAX } from '../limits.ts';
import { allItemsOf, Namespace } from '../namespace.ts';
import { cipherFor, isRecent, type OfferedFile, Offers, openBlock, Pace } from '../offers.ts';
import { StreamIndex } from '../stream-index.ts';
import { NotNow } from '../task.ts';
import { uploadBlocks } from '../upload-blocks.ts';
import { lifeOf } from '../upload-records.ts';
import type { Components } from './components.ts';
import { AUTHORS_FILE_TURN_MS, SETTLED_FILES_MIN, UPLOAD_STALL_MS } from './limits.ts';
import { settleOffers } from './settle-offers.ts';
import { StoredListing } from './stored-listing.ts';

export class BackupFiles {
  readonly fetcher: FileFetcher;
  readonly turns: HelperTurns;
  /** The file messages sent from here since the pool was opened. They are new, so uploading them needs no listing. */
  readonly sent = new Set<Id>();
  /** The backup's components, with `namespace` and `index` replaced by ones that list only the file streams. */
  readonly #deps: Components;
  readonly #offers: Offers;
  readonly #pace: Pace;
  readonly #stored: StoredListing;
  readonly #listings = new SerialQueue();
  /**
   * Is set once old file offers have been marked as settled (needing no more work), based on the files in the backup or
   * on this device. That scans all files, so it is done only once while the pool is open.
   */
  #settledBy: 'backup' | 'device' | undefined;
  /** Maps an entry id to the versions of the streams that did not return the whole file when it was read back. */
  readonly #failedReadBacks = new Map<Id, string>();

  /**
   * This is true if an upload ran during the first listing, which leaves that listing without a cursor. The next upload
   * then waits for a new listing, because back-to-back uploads would otherwise spoil every listing.
   */
  #uploadOverlappedListing = false;
  /** The time at which the running call of `uploadSome` began. */
  #uploadingSinceMs = Infinity;

  constructor(components: Components) {
    const { service, openPool, keys } = components;
    const namespace = new Namespace(service, openPool, () => {}, ['file']);
    const index = new StreamIndex(namespace, keys);
    this.#deps = { ...components, namespace, index };
    this.#stored = new StoredListing(openPool, namespace, index);
    this.#offers = new Offers(openPool, { isForBackup: true });
    this.#pace = new Pace(openPool.deps.platform.clock, PUT_BLOCKS_MAX);
    this.turns = new HelperTurns(openPool);
    this.fetcher = new FileFetcher(openPool, namespace, index, this.#offers);
  }

  get namespace(): Namespace {
    return this.#deps.namespace;
  }

  get isListed(): boolean {
    return this.#deps.namespace.cursor !== undefined;
  }

  get isStalled(): boolean {
    return this.#deps.openPool.scope.nowMs() >= this.#uploadingSinceMs + UPLOAD_STALL_MS;
  }

  /** Returns whether the listing in memory omits the files of settled (old, finished) offers, which load on demand. */
  get isPartial(): boolean {
    return this.isListed && this.#stored.isPartial;
  }

  /** Returns whether the pool has since loaded old offers that the listing in memory omits. `list` adds their rows. */
  get lacksRows(): boolean {
    if (!this.isPartial) return false;
    return (
      !this.#deps.openPool.history.hasUnreadFiles ||
      this.#offers.all().some((it) => !this.knows(it))
    );
  }

  /**
   * Refreshes the listing of the backup's files. `deleted` has the ids of deleted file messages whose streams must be
   * included, so that the caller can drop them.
   */
  list(deleted: readonly Id[] = []): Promise<void> {
    return this.#listings.run(async () => {
      const { openPool, namespace, index, keys, setting } = this.#deps;
      const isInFirstLog = (id: Id) => {
        const [logKey] = positionOfEntry(id);
        return openPool.logs.log(logKey) !== undefined && !openPool.logs.isSecond(logKey);
      };
      await namespace.list();
      this.#uploadOverlappedListing = !this.isListed;
      await index.update();
      if (keys.hasOpenKey) await this.#stored.showLosses();
      // Stored rows are also loaded for listed files whose offers are not in memory, because a newly listed stream may
      // have replaced a stored one.
      await this.#stored.add(() => [
        ...deleted,
        ...this.#offers.all().flatMap((it) => (isRecent(openPool, it) ? [] : it.entry.id)),
        ...index.fileEntries().filter((id) => !openPool.files.ofEntry(id) && isInFirstLog(id)),
      ]);
      if (this.#settledBy !== 'backup' && setting.isOn && keys.hasOpenKey)
        await this.#settleAndStoreListing();
    });
  }

  async #settleAndStoreListing(): Promise<void> {
    const { openPool } = this.#deps;
    // The pool "My devices" keeps all its files, so every wanted file there is awaited.
    const isAwaited = ({ entry, file }: OfferedFile) =>
      file.wanted && !file.complete && (openPool.isOwn || openPool.files.isRequested(entry.id));
    await settleOffers(openPool, this.#offers, {
      knows: (offer) => this.knows(offer),
      isDone: (offer) => !isAwaited(offer) && this.#isComplete(offer),
      rows: (isSettled) => {
        const rows = this.#stored.changes(isSettled);
        if (rows) this.#settledBy = 'backup';
        return rows;
      },
    });
  }

  /**
   * [FILE-26] In a pool without a backup, marks old file offers that need no more work as settled, so that the pool
   * opens without loading them. Offers that were settled only because a backup had their files are checked again.
   */
  settleWithoutBackup(): Promise<void> {
    const { openPool } = this.#deps;
    return this.#listings.run(async () => {
      if (this.#settledBy === 'device') return;
      this.#settledBy = 'device';
      if (openPool.history.hasUnreadFiles && (await this.#stored.hasCursor()))
        await openPool.allFiles();
      if (!openPool.history.hasSettled && openPool.entries.fileEntries().length < SETTLED_FILES_MIN)
        return;
      await settleOffers(openPool, this.#offers, {
        knows: () => true,
        isDone: ({ entry, file }) =>
          file.complete
            ? openPool.files.hasCome(entry.id) && ![...file.use.offers.values()].includes('unsent')
            : file.use.isDeclined && !file.wanted,
        rows: () => this.#stored.withoutCursor(),
      });
    });
  }

  /**
   * If some listed streams are encrypted with an unknown key, calls `readKeys` and decrypts their labels. That happens
   * because uploaders switch to a new key whenever a member or device is removed.
   */
  async unlock(readKeys: () => Promise<unknown>): Promise<void> {
    if (!this.#deps.index.hasLocked) return;
    await readKeys();
    await this.#deps.index.update();
  }

  /** [BKP-21] Returns whether this device is waiting for a file that the backup may get but does not list completely yet. */
  get awaitsUpload(): boolean {
    return this.#offers
      .all()
      .some(
        (it) => this.#isWithinSizeLimit(it) && this.fetcher.awaits(it) && !this.#isComplete(it),
      );
  }

  /** Returns whether this device knows which blocks of the file the backup has, so that `blocksOf` can be relied on. */
  knows(offer: OfferedFile): boolean {
    const { id } = offer.entry;
    if (!this.isListed) return this.sent.has(id);
    return this.#stored.has(id) || isRecent(this.#deps.openPool, offer);
  }

  /**
   * Returns the blocks of the file that the backup lists. For a file that this person sent, only their own uploads
   * count, because any member can upload invalid blocks.
   */
  blocksOf({ entry }: OfferedFile): readonly Range[] {
    const { index, openPool } = this.#deps;
    return index
      .ofFile(entry.id)
      .filter(({ stream }) => !entry.mine || toHex(stream.account) === openPool.userId)
      .flatMap(({ stream }) => stream.ranges);
  }

  /** Returns whether this device will upload the file, or expects the file's author, who is online, to upload it. */
  isComing(offer: OfferedFile): boolean {
    return (
      this.#isDue(offer) ||
      (!this.isOwn(offer) && this.#isLeftToAuthor(offer) && this.#isWithinSizeLimit(offer))
    );
  }

  /** Returns the entries whose files the backup lists completely. */
  complete(): readonly Id[] {
    return this.#complete().map(({ entry }) => entry.id);
  }

  #complete(): readonly OfferedFile[] {
    return this.#offers.all().filter((it) => this.#isComplete(it));
  }

  #isComplete(offer: OfferedFile): boolean {
    return covers(this.#listed(offer), [0, offer.file.blocks]);
  }

  /**
   * [FILE-21] Returns the received files that the backup lists completely. This device may delete its copy of such a
   * file once `readBack` has verified the backup's copy.
   */
  spare(): readonly Id[] {
    const { platform, swarm } = this.#deps.openPool.deps;
    const bytesMax = platform.network.isMetered?.()
      ? swarm.settings.current.askAboveMeteredBytes
      : Infinity;
    // A new sign-in changes the device's id, so `isOwn` misses files sent before it. `file.use.offers` still has them.
    const isReceived = (it: OfferedFile) => !this.isOwn(it) && it.file.use.offers.size === 0;
    return this.#complete()
      .filter((it) => isReceived(it) && it.file.size <= bytesMax)
      .map(({ entry }) => entry.id)
      .filter((id) => this.#failedReadBacks.get(id) !== this.#versionsOf(id));
  }

  /**
   * Downloads the file, and returns whether the backup delivers every block intact. Being listed proves nothing,
   * because any member can upload invalid blocks.
   */
  async readBack(entryId: Id): Promise<boolean> {
    const offer = this.#offers.all().find(({ entry }) => entry.id === entryId);
    if (offer === undefined) return false;
    const versions = this.#versionsOf(entryId);
    try {
      for (let from = 0; from < offer.file.blocks; from += READ_BLOCKS_MAX) {
        const to = Math.min(offer.file.blocks, from + READ_BLOCKS_MAX);
        if (await this.#hasValid(offer, [from, to])) continue;
        this.#failedReadBacks.set(entryId, versions);
        this.#deps.counts.files.distrust(entryId);
        return false;
      }
      return true;
    } catch (cause) {
      if (cause instanceof NotNow) return false;
      throw cause;
    }
  }

  async #hasValid(offer: OfferedFile, range: Range): Promise<boolean> {
    const { openPool, namespace, index } = this.#deps;
    const { crypto, transferLimits } = openPool.deps.platform;
    const [valid, count] = [new Set<number>(), range[1] - range[0]];
    await transferLimits?.acquire('down', count * BLOCK_BYTES);
    for (const { stream, key } of index.ofFile(offer.entry.id)) {
      for await (const { items } of namespace.readSlices([{ stream, range }])) {
        for (const item of items.filter(({ from }) => from >= range[0])) {
          const opened = await openBlock(cipherFor(offer, key), item, item.data);
          const leaf = opened && (await crypto.sha256(leafInput(opened.data)));
          if (leaf && (await offer.file.verifyLeaf(item.from, leaf, opened.proof)))
            valid.add(item.from);
        }
      }
      if (valid.size === count) return true;
    }
    return false;
  }

  #versionsOf(entryId: Id): string {
    return `${this.#deps.index.ofFile(entryId).map(({ stream }) => stream.version)}`;
  }

  async dropRetracted(): Promise<void> {
    const { openPool, namespace, index } = this.#deps;
    const parts = [];
    for (const id of index.fileEntries().filter((it) => !openPool.files.ofEntry(it))) {
      const [record] = await openPool.logs.reader.readAt([positionOfEntry(id)]);
      if (record && openPool.logs.isRetracted(record))
        parts.push(...index.ofFile(id).map(({ stream }) => allItemsOf(stream)));
    }
    const allowed = parts.filter(
      (it) => openPool.isOwner || toHex(it.stream.account) === openPool.userId,
    );
    if (allowed.length > 0) await namespace.drop(allowed);
  }

  /**
   * Returns the files to upload: this device's own first, then recent ones, and small before large. A new photo then
   * waits neither for old files nor for a long video.
   */
  due(): readonly OfferedFile[] {
    const due = this.#offers.all().filter((it) => this.#isDue(it));
    const rankOf = (it: OfferedFile) =>
      4 * Number(this.isOwn(it)) +
      2 * Number(this.#isNew(it)) +
      Number(isRecent(this.#deps.openPool, it));
    return due.sort((a, b) => rankOf(b) - rankOf(a) || a.file.size - b.file.size);
  }

  /** [BOX-26] Returns the due files that no other device is expected to upload first. */
  dueHere(): readonly OfferedFile[] {
    const due = this.due();
    const begun = this.turns.choose(new Map(due.map((it) => [it, blocksIn(this.#missing(it))])));
    return due.filter(({ entry }) => begun.has(entry.id));
  }

  isOwn({ entry }: OfferedFile): boolean {
    return this.#deps.needs.isOwn(positionOfEntry(entry.id)[0]);
  }

  /**
   * Resolves with true if any blocks were due. The backup is listed first, because other devices may be uploading the
   * same file.
   */
  async uploadSome(offer: OfferedFile): Promise<boolean> {
    if (!this.#isDue(offer)) return false;
    this.#uploadingSinceMs = this.#deps.openPool.scope.nowMs();
    try {
      const isOnlyUploader = this.isOwn(offer) && this.#isNew(offer);
      if (!isOnlyUploader || !this.knows(offer) || this.#uploadOverlappedListing) await this.list();
      const missing = this.#missing(offer);
      if (missing.length > 0) await uploadBlocks(this.#deps, [{ offer, missing }], this.#pace);
      return missing.length > 0;
    } finally {
      this.#uploadingSinceMs = Infinity;
    }
  }

  #isDue(offer: OfferedFile): boolean {
    const { openPool } = this.#deps;
    const { entry } = offer;
    const { network, onlySends } = openPool.deps.platform;
    return (
      (this.isOwn(offer) || !(this.#isLeftToAuthor(offer) || onlySends || network.isMetered?.())) &&
      this.#isWithinSizeLimit(offer) &&
      // [FILE-5] The file must have reached this device through this pool. Otherwise a member who knows only the hash
      // of a file from another pool could offer it here, and get it uploaded.
      openPool.files.hasCome(entry.id) &&
      lifeOf(openPool, entry.timeMs) > 0 &&
      this.#missing(offer).length > 0
    );
  }

  #isWithinSizeLimit({ file }: OfferedFile): boolean {
    const { offer } = this.#deps.service;
    return typeof offer === 'object' && file.size <= offer.fileBytesMax;
  }

  #isLeftToAuthor(offer: OfferedFile): boolean {
    const [{ openPool }, { deviceId }] = [this.#deps, offer.entry];
    const isAway =
      openPool.deps.mesh.path(openPool.id, deviceId).path === 'offline' ||
      openPool.away.has(deviceId);
    return this.#isNew(offer) && !isAway;
  }

  #isNew({ entry }: OfferedFile): boolean {
    return this.#deps.openPool.deps.session.nowMs() < entry.timeMs + AUTHORS_FILE_TURN_MS;
  }

  #listed({ entry }: OfferedFile): readonly Range[] {
    return this.#deps.index.ofFile(entry.id).flatMap(({ stream }) => stream.ranges);
  }

  #missing(offer: OfferedFile): readonly Range[] {
    return this.#deps.counts.files.missing(
      offer.entry.id,
      [0, offer.file.blocks],
      this.#listed(offer),
    );
  }
}
