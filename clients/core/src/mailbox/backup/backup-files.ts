// [BKP-11] [BKP-12] Lists, uploads and verifies the files in a pool backup. Files are listed separately from records,
// so that no message waits for the file listing.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { BLOCK_BYTES, leafInput, toHex } from '@rockpool/protocol';
import type { Range } from '@rockpool/protocol/mailbox';
import { recordPlace } from '../../records/logs/entry-id.ts';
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
  /** The set has the entries that were sent since the pool was opened. Their files can be uploaded without a listing. */
  readonly sent = new Set<Id>();
  /** These are the backup's components, but with the namespace and the index of the files. */
  readonly #deps: Components;
  readonly #offers: Offers;
  readonly #pace: Pace;
  readonly #stored: StoredListing;
  readonly #listings = new SerialQueue();
  /**
   * Says which rule has settled the offers. Comparing the listing with the stored listing scans all files, so it is
   * done only once while the pool is open.
   */
  #settledBy: 'backup' | 'device' | undefined;
  /** Maps an entry id to the versions of the streams that did not return the whole file when it was read back. */
  readonly #failed = new Map<Id, string>();

  /**
   * This is true if an upload overlapped the first listing, which therefore got no cursor. The next upload then waits
   * for a listing, or no listing would ever get a cursor.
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

  /** Returns whether the files are listed, but the stored rows of some settled offers are not loaded. */
  get isPartial(): boolean {
    return this.isListed && this.#stored.isPartial;
  }

  /** Returns whether the pool has loaded settled offers whose rows will be added only by another listing. */
  get lacksRows(): boolean {
    if (!this.isPartial) return false;
    return (
      !this.#deps.openPool.history.hasUnreadFiles ||
      this.#offers.all().some((it) => !this.knows(it))
    );
  }

  /**
   * `deleted` names the entries whose streams must be in the listing afterwards, although the entries no longer have an
   * offer.
   */
  list(deleted: readonly Id[] = []): Promise<void> {
    return this.#listings.run(async () => {
      const { openPool, namespace, index, keys, setting } = this.#deps;
      const isInFirstLog = (id: Id) => {
        const [logKey] = recordPlace(id);
        return openPool.logs.log(logKey) !== undefined && !openPool.logs.isSecond(logKey);
      };
      await namespace.list();
      this.#uploadOverlappedListing = !this.isListed;
      await index.update();
      if (keys.hasOpenKey) await this.#stored.showLosses();
      // Streams of offers that are not loaded count too, because such a stream may have replaced a stream in a settled
      // row.
      await this.#stored.add(() => [
        ...deleted,
        ...this.#offers.all().flatMap((it) => (isRecent(openPool, it) ? [] : it.entry.id)),
        ...index.fileEntries().filter((id) => !openPool.files.ofEntry(id) && isInFirstLog(id)),
      ]);
      if (this.#settledBy !== 'backup' && setting.isOn && keys.hasOpenKey) await this.#save();
    });
  }

  async #save(): Promise<void> {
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
   * [FILE-26] Settles the offers of a pool whose backup is off or absent. Offers that were settled because the backup
   * had their files are judged again.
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

  /** Decrypts the stream labels for which `readKeys` fetches the key. An author creates a new key after each removal. */
  async unlock(readKeys: () => Promise<unknown>): Promise<void> {
    if (!this.#deps.index.hasLocked) return;
    await readKeys();
    await this.#deps.index.update();
  }

  /** [BKP-21] Returns whether this device is waiting for a file that the backup may get but does not list completely yet. */
  get awaitsUpload(): boolean {
    return this.#offers
      .all()
      .some((it) => this.#fits(it) && this.fetcher.awaits(it) && !this.#isComplete(it));
  }

  /** Returns whether the result of `blocksOf` for the offer is complete. */
  knows(offer: OfferedFile): boolean {
    const { id } = offer.entry;
    if (!this.isListed) return this.sent.has(id);
    return this.#stored.has(id) || isRecent(this.#deps.openPool, offer);
  }

  /** For this person's files, only the streams of the person's own account count, because any member can upload junk. */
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
      this.#isDue(offer) || (!this.isOwn(offer) && this.#isLeftToAuthor(offer) && this.#fits(offer))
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

  /** [FILE-21] Returns the completely listed files that other devices have sent and that `readBack` may try. */
  spare(): readonly Id[] {
    const { platform, swarm } = this.#deps.openPool.deps;
    const bytesMax = platform.network.isMetered?.()
      ? swarm.settings.current.askAboveMeteredBytes
      : Infinity;
    // After a new sign-in, only the file's own list of offers shows that this device sent it.
    const isReceived = (it: OfferedFile) => !this.isOwn(it) && it.file.use.offers.size === 0;
    return this.#complete()
      .filter((it) => isReceived(it) && it.file.size <= bytesMax)
      .map(({ entry }) => entry.id)
      .filter((id) => this.#failed.get(id) !== this.#versionsOf(id));
  }

  /**
   * Downloads the file, and returns whether the backup delivers every block intact. A listing is no proof, because any
   * member can upload junk.
   */
  async readBack(entryId: Id): Promise<boolean> {
    const offer = this.#offers.all().find(({ entry }) => entry.id === entryId);
    if (offer === undefined) return false;
    const versions = this.#versionsOf(entryId);
    try {
      for (let from = 0; from < offer.file.blocks; from += READ_BLOCKS_MAX) {
        const to = Math.min(offer.file.blocks, from + READ_BLOCKS_MAX);
        if (await this.#hasValid(offer, [from, to])) continue;
        this.#failed.set(entryId, versions);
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
      const [record] = await openPool.logs.reader.readAt([recordPlace(id)]);
      if (record && openPool.logs.isRetracted(record))
        parts.push(...index.ofFile(id).map(({ stream }) => allItemsOf(stream)));
    }
    const allowed = parts.filter(
      (it) => openPool.isOwner || toHex(it.stream.account) === openPool.userId,
    );
    if (allowed.length > 0) await namespace.drop(allowed);
  }

  /**
   * Sorts this device's own files first, then recent files, then by size, so that a photo waits neither for the history
   * nor for a film.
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
    return this.#deps.needs.isOwn(recordPlace(entry.id)[0]);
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
      this.#fits(offer) &&
      // [FILE-5] Offering a known root must not get a file from another pool uploaded to this pool's backup.
      openPool.files.hasCome(entry.id) &&
      lifeOf(openPool, entry.timeMs) > 0 &&
      this.#missing(offer).length > 0
    );
  }

  #fits({ file }: OfferedFile): boolean {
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
