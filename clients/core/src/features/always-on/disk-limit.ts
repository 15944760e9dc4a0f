// Keeps a device within a disk limit, by choosing which files to download and by wrapping the engine's blob port.
// Low-priority files are deleted only when a block is about to be written that would exceed the limit. So a member
// cannot cause deletions merely by offering a huge file that never arrives.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { BlobPort } from '../../base/ports.ts';
import { isLastCopy } from '../../blocks/files/keepers.ts';
import type { SharedFile } from '../../blocks/files/shared-file.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { FileKeepers } from '../../pool/entries/file-keepers.ts';
import type { FileEntry } from '../../view/entries.ts';
import type { AlwaysOnUpdate } from './always-on-update.ts';
import { DISK_RESERVED_BYTES } from './limits.ts';
import { type RankedFile, rankFiles } from './rank-files.ts';

export interface DiskLimitDeps {
  readonly blobs: BlobPort;
  readonly limitBytes: number;
  /** If true, the files of pinned messages are deleted last. */
  readonly countsPins: boolean;
  engine(): FeatureContext;
  /** Resolves to the disk space that the message store uses. */
  storeBytes(): Promise<number>;
  report(update: AlwaysOnUpdate): void;
}

class DiskLimitError extends Error {
  override readonly name = 'QuotaExceededError';
}

export class DiskLimit {
  /** The engine uses this wrapper of the blob port, which enforces the limit. */
  readonly blobs: BlobPort;
  readonly #deps: DiskLimitDeps;
  /** The map has the bytes used by each blob, including writes in progress and files that are being imported. */
  readonly #bytesByBlob = new Map<string, number>();
  /**
   * For each blob, the map has the offsets already counted in `#bytesByBlob`, because a block may arrive again while its
   * first write is pending.
   */
  readonly #offsets = new Map<string, Set<number>>();
  readonly #requestedMs = new Map<string, number>();
  readonly #skipped = new Set<string>();
  /** For each file id, the map has the entry id of the newest offer that arrived in this run. */
  readonly #lastOffers = new Map<string, string>();
  #usedBytes = 0;
  /** This much of the disk limit is available for the content of files. */
  #capacityBytes = 0;
  #ranked: readonly RankedFile[] | undefined;
  #isOverLimit = false;
  #isStopped = false;
  #onRanked: () => void = () => {};
  /** Nothing is written or deleted before the files have been ranked once. */
  readonly #firstRanking = new Promise<void>((resolve) => {
    this.#onRanked = resolve;
  });
  readonly #queue = new SerialQueue();

  constructor(deps: DiskLimitDeps) {
    const { blobs } = deps;
    this.#deps = deps;
    this.blobs = {
      read: (name, offset, length) => blobs.read(name, offset, length),
      flush: (name) => blobs.flush(name),
      freeBytes: () => blobs.freeBytes(),
      size: (name) => blobs.size(name),
      ...(blobs.names && { names: blobs.names.bind(blobs) }),
      ...(blobs.link && { link: blobs.link.bind(blobs) }),
      write: async (name, offset, data) => {
        await this.#reserve(name, offset, data.length);
        await blobs.write(name, offset, data);
      },
      remove: async (name) => {
        await blobs.remove(name);
        this.#usedBytes -= this.#bytesByBlob.get(name) ?? 0;
        this.#bytesByBlob.delete(name);
        this.#offsets.delete(name);
      },
    };
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#onRanked();
    await this.#queue.settled();
  }

  /** Resolves to whether a file of this size would fit after deleting every file that may be deleted. */
  async fits(size: number): Promise<boolean> {
    await this.#firstRanking;
    return size <= this.#capacityForDeletableFiles();
  }

  /** A file that the person requests is ranked as if it had just been offered. */
  onRequested(id: string): void {
    this.#requestedMs.set(id, this.#deps.engine().session.nowMs());
    if (this.#ranked !== undefined)
      this.#ranked = rankFiles(this.#deps.engine(), this.#requestedMs, this.#deps);
  }

  /** Call this method when files, pools or messages have changed, but not before all pools have been read. */
  update(): Promise<void> {
    return this.#queue.run(async () => {
      if (this.#isStopped) return;
      await this.#measure();
      this.#onRanked();
      const isOverLimit = !(await this.#makeSpace(0));
      if (isOverLimit && !this.#isOverLimit)
        this.#deps.report({ event: 'overLimit', ...this.#lastCopies() });
      this.#isOverLimit = isOverLimit;
      await this.#chooseDownloads();
    });
  }

  async #measure(): Promise<void> {
    const { blobs, limitBytes, storeBytes } = this.#deps;
    const engine = this.#deps.engine();
    const [stored, free = Number.POSITIVE_INFINITY] = await Promise.all([
      storeBytes(),
      blobs.freeBytes(),
    ]);
    if (this.#ranked === undefined) {
      for (const { blob, bytesHeld, use } of engine.swarm.files())
        if (!use.isInPlace) this.#count(blob, bytesHeld);
    }
    this.#capacityBytes = Math.min(
      limitBytes - stored,
      this.#usedBytes + free - DISK_RESERVED_BYTES,
    );
    this.#ranked = rankFiles(engine, this.#requestedMs, this.#deps);
  }

  #count(blob: string, bytes: number): void {
    this.#bytesByBlob.set(blob, (this.#bytesByBlob.get(blob) ?? 0) + bytes);
    this.#usedBytes += bytes;
  }

  /**
   * Returns a predicate for the files that are never deleted: files that the person has sent, marked to keep, or shared
   * by a link that is still valid, and files of which this device has the last reliable copy.
   */
  #isProtectedPredicate(): (file: SharedFile | undefined) => boolean {
    const engine = this.#deps.engine();
    const openPools = [...engine.openPools.values()];
    const linked = new Set(
      engine
        .filesInUse()
        .flatMap((entryId) => openPools.map(({ files }) => files.ofEntry(entryId)?.id)),
    );
    const keepers = new FileKeepers(engine.openPools);
    // Downloads set `wanted`, so a complete file without that flag is one that this device has sent.
    return (file) =>
      file?.complete === true &&
      (!file.wanted ||
        file.use.isKept ||
        linked.has(file.id) ||
        isLastCopy(keepers.standing(file.id)));
  }

  /** Sums the received files of which this device has the last copy. The person could move them to free space. */
  #lastCopies(): { lastCopyBytes?: number } {
    const { swarm, openPools } = this.#deps.engine();
    const keepers = new FileKeepers(openPools);
    const lastCopyBytes = swarm
      .files()
      .filter(
        ({ id, complete, wanted, use }) =>
          complete && wanted && !use.isKept && isLastCopy(keepers.standing(id)),
      )
      .reduce((sum, { bytesStored }) => sum + bytesStored, 0);
    return lastCopyBytes > 0 ? { lastCopyBytes } : {};
  }

  #capacityForDeletableFiles(): number {
    const staying = this.#deps.engine().swarm.files().filter(this.#isProtectedPredicate());
    return staying.reduce(
      (remaining, { size, use }) => remaining - (use.isInPlace ? 0 : size),
      this.#capacityBytes,
    );
  }

  /** Adds the block to the used bytes if it fits. Returns true if the block was counted by this call or an earlier one. */
  #countIfFits(blob: string, offset: number, bytes: number): boolean {
    const offsets = this.#offsets.get(blob) ?? new Set();
    if (offsets.has(offset)) return true;
    if (this.#usedBytes + bytes > this.#capacityBytes) return false;
    this.#offsets.set(blob, offsets.add(offset));
    this.#count(blob, bytes);
    return true;
  }

  async #reserve(blob: string, offset: number, bytes: number): Promise<void> {
    if (this.#countIfFits(blob, offset, bytes)) return;
    const { swarm } = this.#deps.engine();
    await this.#firstRanking;
    const download = swarm.files().find((file) => file.blob === blob);
    await this.#queue.run(async () => {
      // The download itself may have been deleted while this block waited.
      const isGone = download !== undefined && swarm.file(download.id) !== download;
      if (isGone) throw new DiskLimitError();
      // Other blocks may use up the freed space while files are being deleted. The loop ends, because each round
      // deletes another file or throws.
      while (!this.#countIfFits(blob, offset, bytes)) {
        if (!(await this.#makeSpace(bytes, download?.id))) throw new DiskLimitError();
      }
    });
  }

  /**
   * Deletes files, lowest rank first, until `bytes` fit. `forId` is the file that needs the space; only files ranked
   * below it are deleted. Resolves to false if there is still too little space.
   */
  async #makeSpace(bytes: number, forId?: string): Promise<boolean> {
    const { swarm } = this.#deps.engine();
    const hasSpace = () => this.#usedBytes + bytes <= this.#capacityBytes;
    if (hasSpace()) return true;
    const stays = this.#isProtectedPredicate();
    for (const ranked of [...(this.#ranked ?? [])].reverse()) {
      if (hasSpace() || ranked.id === forId || this.#isStopped) break;
      const file = swarm.file(ranked.id);
      if (file !== undefined && file.bytesHeld > 0 && !stays(file) && !file.use.isKept)
        await this.#delete(ranked);
    }
    return hasSpace();
  }

  async #chooseDownloads(): Promise<void> {
    const { swarm, openPools } = this.#deps.engine();
    const stays = this.#isProtectedPredicate();
    let remainingBytes = this.#capacityForDeletableFiles();
    for (const ranked of this.#ranked ?? []) {
      if (this.#isStopped) return;
      const { id, size, offer } = ranked;
      const file = swarm.file(id);
      if (stays(file)) continue;
      const fits = size <= Math.max(0, remainingBytes);
      const isAwaited = file?.wanted === true && !file.complete;
      if (isAwaited && !fits) await this.#delete(ranked);
      else if (offer !== undefined && this.#shouldDownload(ranked, offer.entry, file)) {
        if (fits) await openPools.get(offer.pool.id)?.files.fetch(offer.entry.id);
        else if (!offer.entry.wasStored) this.#reportSkipped(ranked);
      }
      remainingBytes -= swarm.file(id)?.bytesHeld ?? 0;
    }
  }

  /** A `file` without `wanted` was deleted earlier, so it is downloaded again only if somebody offers it again. */
  #shouldDownload(
    { id, isAutomatic }: RankedFile,
    entry: FileEntry,
    file: SharedFile | undefined,
  ): boolean {
    const isNewOffer = !entry.wasStored && this.#lastOffers.get(id) !== entry.id;
    if (isNewOffer) this.#lastOffers.set(id, entry.id);
    if (file?.wanted) return entry.transfer.failure === 'STORE_FULL';
    return isAutomatic && (file === undefined || isNewOffer);
  }

  async #delete(ranked: RankedFile): Promise<void> {
    const { swarm } = this.#deps.engine();
    const hadContent = swarm.file(ranked.id)?.bytesHeld !== 0;
    await swarm.dropContent(ranked.id);
    this.#requestedMs.delete(ranked.id);
    if (hadContent) this.#deps.report({ event: 'deleted', ...fileEventFields(ranked) });
    else this.#reportSkipped(ranked);
  }

  #reportSkipped(ranked: RankedFile): void {
    if (!this.#skipped.has(ranked.id))
      this.#deps.report({ event: 'skipped', ...fileEventFields(ranked), ...this.#lastCopies() });
    this.#skipped.add(ranked.id);
  }
}

function fileEventFields({ size, offer }: RankedFile) {
  return {
    size,
    ...(offer && { pool: offer.pool, entry: offer.entry.id, name: offer.entry.name }),
  };
}
