// Keeps a device within a disk limit. It decides which files are fetched, and stands between the engine and the disk: before a
// block is written that would exceed the limit, files of lower rank are deleted. So a false offer of a huge file deletes nothing.

import type { BlobPort } from '../../base/ports.ts';
import { SerialQueue } from '../../base/serial-queue.ts';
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
  /** Whether the files of pinned messages are deleted last. */
  readonly countsPins: boolean;
  engine(): FeatureContext;
  /** What the store with the messages takes on the disk. */
  storeBytes(): Promise<number>;
  report(update: AlwaysOnUpdate): void;
}

class DiskLimitError extends Error {
  override readonly name = 'QuotaExceededError';
}

export class DiskLimit {
  /** The port that the engine uses, which keeps to the limit. */
  readonly blobs: BlobPort;
  readonly #deps: DiskLimitDeps;
  /** By blob; with writes that are running, and files that are being imported. */
  readonly #bytes = new Map<string, number>();
  /** By blob: the offsets that `#bytes` includes. A block may arrive again while its first write waits. */
  readonly #offsets = new Map<string, Set<number>>();
  readonly #requestedMs = new Map<string, number>();
  readonly #skipped = new Set<string>();
  /** By file: the entry of its newest offer that arrived in this run. */
  readonly #lastOffers = new Map<string, string>();
  #usedBytes = 0;
  /** The part of the limit that is left for the content of files. */
  #capacityBytes = 0;
  #ranked: readonly RankedFile[] | undefined;
  #isOverLimit = false;
  #isStopped = false;
  #onRanked: () => void = () => {};
  /** Nothing is written or deleted before the files have a rank. */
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
        this.#usedBytes -= this.#bytes.get(name) ?? 0;
        this.#bytes.delete(name);
        this.#offsets.delete(name);
      },
    };
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#onRanked();
    await this.#queue.settled();
  }

  /** Whether a file fits if all that can be deleted is deleted. */
  async fits(size: number): Promise<boolean> {
    await this.#firstRanking;
    return size <= this.#bytesForOthers();
  }

  /** A file that the person asks for counts as new. */
  onRequested(id: string): void {
    this.#requestedMs.set(id, this.#deps.engine().session.nowMs());
    if (this.#ranked !== undefined)
      this.#ranked = rankFiles(this.#deps.engine(), this.#requestedMs, this.#deps);
  }

  /** To be called when files, pools or messages have changed, but not before all pools are read. */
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
    this.#bytes.set(blob, (this.#bytes.get(blob) ?? 0) + bytes);
    this.#usedBytes += bytes;
  }

  /** Returns a test of whether a file is never deleted: the person has offered it, keeps it, or has a valid link to it, or it is a last copy. */
  #stays(): (file: SharedFile | undefined) => boolean {
    const engine = this.#deps.engine();
    const openPools = [...engine.openPools.values()];
    const linked = new Set(
      engine
        .filesInUse()
        .flatMap((entryId) => openPools.map(({ files }) => files.ofEntry(entryId)?.id)),
    );
    const keepers = new FileKeepers(engine.openPools);
    // Only a file that this device has offered is complete without being wanted.
    return (file) =>
      file?.complete === true &&
      (!file.wanted ||
        file.use.isKept ||
        linked.has(file.id) ||
        isLastCopy(keepers.standing(file.id)));
  }

  /** What the person could save elsewhere to make room. */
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

  #bytesForOthers(): number {
    const staying = this.#deps.engine().swarm.files().filter(this.#stays());
    return staying.reduce(
      (remaining, { size, use }) => remaining - (use.isInPlace ? 0 : size),
      this.#capacityBytes,
    );
  }

  /** True if the block is counted now, or was before. */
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
      // Other blocks may take the room while files are deleted. Each round deletes one more, or ends.
      while (!this.#countIfFits(blob, offset, bytes)) {
        if (!(await this.#makeSpace(bytes, download?.id))) throw new DiskLimitError();
      }
    });
  }

  /** Deletes files from the lowest rank up to the file `forId`. False if that is not enough. */
  async #makeSpace(bytes: number, forId?: string): Promise<boolean> {
    const { swarm } = this.#deps.engine();
    const hasSpace = () => this.#usedBytes + bytes <= this.#capacityBytes;
    if (hasSpace()) return true;
    const stays = this.#stays();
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
    const stays = this.#stays();
    let remainingBytes = this.#bytesForOthers();
    for (const ranked of this.#ranked ?? []) {
      if (this.#isStopped) return;
      const { id, size, offer } = ranked;
      const file = swarm.file(id);
      if (stays(file)) continue;
      const fits = size <= Math.max(0, remainingBytes);
      const isAwaited = file?.wanted === true && !file.complete;
      if (isAwaited && !fits) await this.#delete(ranked);
      else if (offer !== undefined && this.#isToFetch(ranked, offer.entry, file)) {
        if (fits) await openPools.get(offer.pool.id)?.files.fetch(offer.entry.id);
        else if (!offer.entry.wasStored) this.#reportSkipped(ranked);
      }
      remainingBytes -= swarm.file(id)?.bytesHeld ?? 0;
    }
  }

  /** A file that is known but not wanted was deleted. It comes again only if somebody offers it again. */
  #isToFetch(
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
    if (hadContent) this.#deps.report({ event: 'deleted', ...about(ranked) });
    else this.#reportSkipped(ranked);
  }

  #reportSkipped(ranked: RankedFile): void {
    if (!this.#skipped.has(ranked.id))
      this.#deps.report({ event: 'skipped', ...about(ranked), ...this.#lastCopies() });
    this.#skipped.add(ranked.id);
  }
}

function about({ size, offer }: RankedFile) {
  return {
    size,
    ...(offer && { pool: offer.pool, entry: offer.entry.id, name: offer.entry.name }),
  };
}
