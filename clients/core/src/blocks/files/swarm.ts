// Manages the files of all pools on this device, from their offer to their deletion. `exchange` transfers their blocks.

import { KeyedQueues } from '@rockpool/async/serial-queue';
import { BLOCK_BYTES, type Bytes, fromHex } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import { PREFETCH_BYTES_MIN } from '../limits.ts';
import { BlockExchange } from './exchange.ts';
import { FileRegistry } from './file-registry.ts';
import { type FileSettingsDeps, StoredFileSettings } from './file-settings.ts';
import type { FileSource, StreamSource } from './file-source.ts';
import { type FileState, type TransferFacts, transferFacts } from './file-state.ts';
import { FileTotals, type Totals } from './file-totals.ts';
import { poolOfOffer, requestKey, shouldReplaceContent } from './file-use.ts';
import { HashPages } from './hash-pages.ts';
import { importFile } from './import-file.ts';
import { KnownCopies } from './known-copies.ts';
import { type OfferedFile, Offers } from './offers.ts';
import type { FileStores, SharedFile } from './shared-file.ts';
import { loadStoredFile, StoredFiles } from './stored-files.ts';

export interface SwarmDeps extends FileSettingsDeps {
  /** Is called when the state of the file with the given id has changed. */
  onChanged(id: string): void;
  onDownloaded(id: string): void;
  /** Is called when a recipient in the pool (id in hex) has the whole of a file that this device offered there. */
  onSent(id: string, pool: string): void;
  /** Is called when an entry that offered a file was deleted. */
  onWithdrawn?(): void;
}

export class Swarm {
  readonly exchange: BlockExchange;
  readonly settings: StoredFileSettings;
  readonly stored: StoredFiles;
  readonly #deps: SwarmDeps;
  readonly #stores: FileStores;
  readonly #registry: FileRegistry;
  readonly #offers: Offers;
  readonly #copies: KnownCopies;
  /** `stop` waits for these pending writes before the store is closed. */
  readonly #writes = new Set<Promise<unknown>>();
  readonly #runningOffers = new KeyedQueues();
  #loading: Promise<void> | undefined;
  #stopped = false;

  constructor(deps: SwarmDeps) {
    const { platform, writer, isOwnPool, onChanged, onDownloaded } = deps;
    const { store, blobs } = platform;
    const registry = new FileRegistry(platform.clock);
    this.#deps = deps;
    const totals = new FileTotals(writer);
    this.#stores = { store, writer, blobs, pages: new HashPages(store), totals };
    this.#registry = registry;
    this.settings = new StoredFileSettings(deps);
    this.#copies = new KnownCopies(this.#stores, platform.clock);
    this.stored = new StoredFiles(this.#stores, registry, this.#copies);
    this.exchange = new BlockExchange({
      platform,
      registry,
      copies: this.#copies,
      isOwnPool,
      onChanged,
      onDownloaded,
      newBlobName: () => this.#offers.newBlobName(),
      accepts: (peer, growth) => this.#offers.acceptsPrefetch(peer.pool, growth),
      save: (file) => {
        if (!this.#stopped) this.#save(file);
      },
      whenLoaded: (roots, run) => this.#whenLoaded(roots, run),
      checkOriginal: (id) => this.checkOriginal(id),
    });
    this.#offers = new Offers({
      platform,
      stores: this.#stores,
      registry,
      settings: this.settings,
      prefetches: this.exchange.receivedPrefetches,
      stored: this.stored,
      load: (roots) => this.#loadRoots(roots),
      onOffered: (pool, files) => this.exchange.seek(pool, files),
      isOwnPool,
      onServed: ({ file }) => {
        this.exchange.announce(file);
        onChanged(file.id);
      },
    });
  }

  /** Loads the stored files or, if there are many, sets up lazy loading. All other methods depend on this step. */
  load(): Promise<void> {
    const { readsAllFiles = false } = this.#deps.platform;
    this.#loading ??= this.settings.load().then(() => this.stored.start(readsAllFiles));
    return this.#loading;
  }

  /** Afterwards, `files` returns every stored file. */
  async loadAll(): Promise<void> {
    await this.load();
    await this.stored.loadAll();
  }

  /** Returns the totals of the stored files that are not loaded yet. */
  get unread(): Totals | undefined {
    return this.stored.hasUnread ? this.#stores.totals?.unread : undefined;
  }

  offersProcessed(): Promise<void> {
    return this.#offers.settled();
  }

  async #loadRoots(roots: readonly Bytes[]): Promise<void> {
    await this.load();
    if (this.stored.hasUnread) await this.stored.load(roots);
  }

  #whenLoaded(roots: readonly Bytes[], run: () => void): void {
    if (roots.every((root) => this.stored.isLoaded(root))) run();
    else
      logOf(this.#deps.platform, 'files').spawn(
        this.stored.load(roots).then(run),
        'Stored files were not read.',
      );
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.exchange.stop();
    for (const { reads } of this.#registry.all()) reads.cancel();
    for (const { file } of this.#registry.awaited.all())
      if (file.stored.count > 0) this.#save(file);
    await Promise.allSettled(this.#writes);
  }

  /**
   * Hashes a file, and copies it into this device's store or reads it in place. Meanwhile the devices in `pools` can
   * prefetch the file's blocks.
   */
  async importFile(
    source: FileSource | StreamSource,
    pools: readonly string[] = [],
  ): Promise<SharedFile> {
    await this.load();
    const read: FileSource['read'] = async (offset, length) => {
      if (this.#stopped) throw new Error('the engine was stopped');
      return source.read(offset, length);
    };
    const blob = this.#offers.newBlobName();
    const isLarge = source.size === undefined || source.size >= PREFETCH_BYTES_MIN;
    const prefetch = isLarge
      ? this.exchange.sentPrefetches.begin(pools, blob, source.size)
      : undefined;
    const target = { blob, stores: this.#stores, onStored: prefetch?.onStored };
    let file: SharedFile | undefined;
    try {
      file = await this.#trackWrite(importFile(this.#deps.platform, { ...source, read }, target));
      return file;
    } finally {
      prefetch?.end(file);
    }
  }

  /** Serves an imported file in the given pools from then on. Resolves with true if the file was new to this device. */
  async shareFile(pools: readonly string[], file: SharedFile): Promise<boolean> {
    if (!this.stored.isLoaded(file.root)) await this.stored.load([file.root]);
    await this.checkOriginal(file.id);
    const known = this.#registry.get(file.id);
    if (known?.file.complete === true && !shouldReplaceContent(file.use, known.file.use)) {
      for (const pool of pools) known.file.servedPools.add(pool);
      await known.file.save().finally(() => file.removeContent());
      this.exchange.announce(known.file);
      return false;
    }
    if (known !== undefined) {
      this.exchange.endDownload(known);
      file.replaces(known.file);
    }
    for (const pool of pools) file.servedPools.add(pool);
    try {
      await this.#trackWrite(file.save());
    } catch (cause) {
      await file
        .removeContent()
        .catch(
          logOf(this.#deps.platform, 'files').warning('Unused content stays until the next start.'),
        );
      throw cause;
    }
    const fileState = this.#registry.get(file.id) ?? this.#registry.add(file);
    if (fileState === undefined) return false;
    const before = fileState.file;
    this.#replace(fileState, file);
    this.exchange.announce(file);
    if (before !== file)
      await before
        .removeContent()
        .catch(
          logOf(this.#deps.platform, 'files').warning('Unused content stays until the next start.'),
        );
    return known === undefined;
  }

  /**
   * Runs `offer`, which shares a file and writes the message that offers it. Code that deletes files must wait for
   * `runningOffer(id)` meanwhile.
   */
  whileOffering<T>(id: string, offer: () => Promise<T>): Promise<T> {
    return this.#runningOffers.run(id, offer);
  }

  /** Asks again which devices have the file, because those that had it may have deleted it since. */
  forgetHolders(id: string): void {
    const fileState = this.#registry.get(id);
    if (fileState === undefined) return;
    fileState.completeOn.clear();
    for (const pool of fileState.pools) this.exchange.seek(pool, [fileState]);
  }

  /**
   * [CLI-47] Forgets which files a device (id in hex) confirmed having before `beforeMs`, and asks again. This is for a
   * device that was restored from a backup, and so may have lost files.
   */
  async withdrawCopies(device: string, beforeMs: number): Promise<void> {
    await this.loadAll();
    for (const id of this.#stopped ? [] : this.#copies.withdraw(device, beforeMs)) {
      const fileState = this.#registry.get(id);
      if (fileState === undefined) continue;
      fileState.completeOn.delete(device);
      for (const pool of fileState.pools) this.exchange.seek(pool, [fileState]);
      this.#deps.onChanged(id);
    }
  }

  /** Returns a promise that settles when the file's running offer has ended, or undefined if no offer is running. */
  runningOffer(id: string): Promise<unknown> | undefined {
    return this.#runningOffers.busy.get(id)?.settled();
  }

  /** Records that a recipient has the whole file. `offer` is an `offerKey`. */
  markSent(id: string, offer: string): void {
    const file = this.file(id);
    if (file?.use.offers.get(offer) !== 'unsent' || this.#stopped) return;
    file.use.offers.set(offer, 'sent');
    this.#save(file);
    this.#deps.onSent(id, poolOfOffer(offer));
  }

  /** Lets the devices of one more pool download the file, including the blocks that this device gets later. */
  serve(id: string, pool: string): void {
    const file = this.file(id);
    if (file === undefined || file.servedPools.has(pool)) return;
    file.servedPools.add(pool);
    this.exchange.announce(file);
  }

  /** Records that the given pools no longer offer the file. Deletes the file unless another pool offers it. */
  async withdraw(id: string, pools: readonly string[]): Promise<void> {
    this.#deps.onWithdrawn?.();
    const root = fromHex(id.slice(0, id.indexOf('/')));
    if (root && !this.stored.isLoaded(root)) await this.stored.load([root]);
    await this.#offers.settled();
    const fileState = this.#registry.get(id);
    if (fileState === undefined || this.#stopped) return;
    if (!this.#registry.withdraw(fileState, pools)) return this.#save(fileState.file);
    const written = fileState.download?.written();
    this.#copies.forget(id);
    this.exchange.endDownload(fileState);
    fileState.reads.cancel();
    await this.#trackWrite(fileState.file.remove(written));
  }

  /** Withdraws all files from the given pools, except those whose ids are in `kept`. Rejects if some files may remain. */
  async withdrawAll(pools: ReadonlySet<string>, kept: ReadonlySet<string>): Promise<void> {
    if (this.stored.hasUnread) await this.stored.loadAll();
    await this.#offers.settled();
    for (const { file, pools: offeredIn } of [...this.#registry.all()]) {
      const from = [...offeredIn, ...file.servedPools].filter((pool) => pools.has(pool));
      if (from.length === 0 || kept.has(file.id)) continue;
      await this.runningOffer(file.id);
      await this.withdraw(file.id, from);
    }
    if (this.#stopped) throw new Error('the engine was stopped');
  }

  /** Adds an offer that was read in a pool. */
  addOffer(offer: OfferedFile): Promise<void> {
    return this.#offers.add(offer);
  }

  /** Ends a download. If `isDeclined`, neither later offers nor restarts continue the download. */
  pause(id: string, isDeclined: boolean): void {
    const fileState = this.#registry.get(id);
    if (fileState === undefined || fileState.file.complete) return;
    const { file } = fileState;
    file.wanted = false;
    file.use.requests.clear();
    file.use.isDeclined ||= isDeclined;
    file.use.isPaused ||= isDeclined;
    file.use.wasSpare = false;
    this.#replace(fileState, file);
    this.#save(file);
  }

  /** Deletes a file's content. The file's row stays, and says that the file is not wanted. */
  async dropContent(id: string, { wasSpare = false } = {}): Promise<void> {
    const fileState = this.#registry.get(id);
    if (fileState === undefined) return;
    const { file, download } = fileState;
    const empty = file.withoutContent(this.#offers.newBlobName());
    empty.use.wasSpare = wasSpare;
    this.#copies.forget(id);
    this.#replace(fileState, empty);
    fileState.reads.cancel();
    this.exchange.announceDeletion(file);
    for (const pool of fileState.pools) this.exchange.seek(pool, [fileState]);
    // The download's writes are awaited, because a pending write would recreate the content.
    await download?.written();
    await this.#trackWrite(file.removeContent().then(() => fileState.file.save()));
  }

  /**
   * For a file that is read in place from the person's disk, detects that the original was moved, changed or deleted,
   * or that it is back. The file's row is not deleted while the original is missing.
   */
  async checkOriginal(id: string): Promise<void> {
    const file = this.file(id);
    if (!file?.use.isInPlace) return;
    const isThere = (await this.#stores.blobs.size(file.blob)) === file.size;
    if (isThere === file.complete) return;
    const now = isThere ? await loadStoredFile(this.#stores, id) : file.withoutOriginal();
    const fileState = this.#registry.get(file.id);
    if (fileState?.file !== file || now?.complete !== isThere) return;
    if (isThere) now.replaces(file);
    this.#replace(fileState, now);
    if (isThere) this.exchange.announce(now);
    else this.exchange.announceDeletion(file);
  }

  /** Downloads a file on request, even if it is large, was paused or failed before. */
  async fetch(pool: string, root: Bytes, size: number): Promise<void> {
    const fileState = await this.register(pool, root, size);
    if (fileState === undefined) return;
    const { file, download, otherWay } = fileState;
    file.use.requests.add(requestKey(pool));
    if (file.complete) {
      // [FILE-5] A file from another pool is served in this pool only after sample blocks prove that this pool has it
      // too. Reporting a change lets the mailbox client try to fetch those blocks.
      if (!file.servedPools.has(pool)) this.#deps.onChanged(file.id);
      return;
    }
    file.wanted = true;
    file.use.isDeclined = false;
    file.use.isPaused = false;
    file.use.usedMs = this.#deps.platform.clock.nowMs();
    this.#registry.awaited.update(fileState);
    for (const peer of fileState.connectedHolders) peer.score?.endRest('source');
    if (download?.hasUsableSource !== true || otherWay?.failure)
      this.exchange.endDownload(fileState);
    this.exchange.seek(pool, [fileState]);
    this.#deps.onChanged(file.id);
    // Saving keeps the request across restarts. A failure, as on a full disk, is ignored.
    await this.#trackWrite(file.save()).catch(() => {});
  }

  /** Prepares a file for `read`, without downloading it. */
  async register(pool: string, root: Bytes, size: number): Promise<FileState | undefined> {
    await this.#loadRoots([root]);
    const fileState = this.#offers.register({ audience: pool, root, size });
    if (fileState?.file.isLost) await this.dropContent(fileState.file.id);
    return fileState;
  }

  /** Reads a range of a file, after downloading the blocks that are missing. Rejects if the blocks do not arrive. */
  async read(id: string, offset: number, wanted: number): Promise<Bytes> {
    const { clock, blobs } = this.#deps.platform;
    const fileState = this.#registry.get(id);
    if (fileState === undefined || fileState.file.isLost || this.#stopped)
      throw new Error('the file was deleted');
    const length = Math.min(wanted, fileState.file.size - offset);
    if (length <= 0) return new Uint8Array(0);
    fileState.file.use.usedMs = clock.nowMs();
    if (!fileState.file.complete) {
      const [first, end] = [offset / BLOCK_BYTES, (offset + length) / BLOCK_BYTES];
      const arrived = fileState.reads.wait(clock, Math.floor(first), Math.ceil(end));
      fileState.reads.update(fileState.file.stored);
      if (!fileState.reads.isEmpty) this.#fetchBlocksForReaders(fileState);
      if (!(await arrived)) throw new Error('no connected device sends this part of the file');
    }
    const { file } = fileState;
    const data = await blobs.read(file.blob, offset, length);
    if (data.length === length) return data;
    await this.checkOriginal(id);
    throw new Error('the file was changed or deleted');
  }

  async setKept(id: string, isKept: boolean): Promise<void> {
    const file = this.file(id);
    if (file === undefined) return;
    Object.assign(file.use, { isKept, isOlderThanCache: false });
    this.#deps.onChanged(id);
    await this.#trackWrite(file.save());
  }

  file(id: string): SharedFile | undefined {
    return this.#registry.get(id)?.file;
  }

  files(): readonly SharedFile[] {
    return Array.from(this.#registry.all(), ({ file }) => file);
  }

  /**
   * Returns the roots of the pool's files that the person has requested but no peer is sending. Whispered files are
   * left out.
   */
  stalledRoots(pool: string): readonly Bytes[] {
    return [...this.#registry.awaited.all()]
      .filter(({ file, pools }) => file.use.usedMs > 0 && pools.has(pool))
      .filter(({ download: it }) => !it || !(it.receiving || it.isQueued || it.failure))
      .map(({ file }) => file.root);
  }

  servesRoot(pool: string, root: Bytes): boolean {
    // If the file's row is not loaded yet, this call returns false and starts loading it. The peer will ask again.
    this.#whenLoaded([root], () => {});
    return this.#registry
      .ofRoot(root)
      .some(({ file }) => file.complete && file.servedPools.has(pool));
  }

  transferFacts(id: string): TransferFacts | undefined {
    const fileState = this.#registry.get(id);
    return fileState && transferFacts(fileState);
  }

  /**
   * Returns the average speed of the file's download or, once the file is complete, of its uploads. Returns 0 if
   * nothing was transferred.
   */
  averageSpeed(id: string): number {
    const { bytes = 0, sinceMs = 0 } = this.#registry.get(id)?.moved ?? {};
    return Math.round((bytes * 1000) / Math.max(1, this.#deps.platform.clock.nowMs() - sinceMs));
  }

  #fetchBlocksForReaders(fileState: FileState): void {
    if (fileState.download?.hasUsableSource) fileState.download.pump();
    else {
      this.exchange.endDownload(fileState);
      for (const pool of fileState.pools) this.exchange.seek(pool, [fileState]);
      // No peer can send the blocks. Reporting a change lets the mailbox client try to fetch them.
      this.#deps.onChanged(fileState.file.id);
    }
  }

  /** Ends the download and makes `file` the current file, which may be the same object as before. */
  #replace(fileState: FileState, file: SharedFile): void {
    this.exchange.endDownload(fileState);
    fileState.file = file;
    fileState.moved = undefined;
    fileState.reads.update(file.stored);
    if (!file.complete && !fileState.reads.isEmpty) this.#fetchBlocksForReaders(fileState);
    this.#registry.awaited.update(fileState);
    this.#deps.onChanged(file.id);
  }

  #trackWrite<T>(work: Promise<T>): Promise<T> {
    const done = () => this.#writes.delete(work);
    this.#writes.add(work);
    work.then(done, done);
    return work;
  }

  /** A failed save is repeated with the next change. */
  #save(file: SharedFile): void {
    this.#trackWrite(file.save()).catch(
      logOf(this.#deps.platform, 'files').warning('The state of a file was not saved.'),
    );
  }
}
