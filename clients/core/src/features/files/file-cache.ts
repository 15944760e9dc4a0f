// Keeps the stored files within the cache size that the person set, deleting only files that other devices or backups
// keep, and reports what uses the space.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { logOf } from '../../base/log.ts';
import type { Scope } from '../../base/scope.ts';
import { Soon } from '../../base/soon.ts';
import { poolOfOffer } from '../../blocks/files/file-use.ts';
import { isLastCopy, type Standing } from '../../blocks/files/keepers.ts';
import type { SharedFile } from '../../blocks/files/shared-file.ts';
import { FREE_BYTES_RESERVED } from '../../blocks/limits.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { FileKeepers } from '../../pool/entries/file-keepers.ts';
import type { Me } from '../../view/account.ts';
import type { LastCopy, StorageUse, StorageView } from './api.ts';
import { BackedUpFiles } from './backed-up-files.ts';
import {
  CACHE_CHECK_MS,
  CACHE_FULL_TIMES,
  CACHE_GRACE_MS,
  LAST_COPIES_LISTED_MAX,
  TRIM_AT_CHANGED_SHARE,
  TRIM_DELAY_MAX_MS,
} from './limits.ts';

interface StoredFile {
  readonly file: SharedFile;
  /** The set has pool ids in hex. */
  readonly pools: Set<string>;
  /** This is the time at which the file was last offered or used. */
  timeMs: number;
  /** A needed file is never deleted, even if other devices have it. */
  isNeeded: boolean;
  /** Says how much the other devices depend on this copy, from `only` (no other is known) to `spare` (enough exist). */
  readonly standing: Standing;
  /** The file came from another device and the pool backup has it, so it can be deleted without asking the person. */
  readonly isBackedUp: boolean;
  readonly isOnlyMine: boolean;
  /** The flag is true if this person has offered the file. */
  isSent?: boolean;
  offer?: Pick<LastCopy, 'poolId' | 'entryId'>;
}

declare module '../../pool/sleep/summary.ts' {
  interface Memos {
    readonly files: { readonly hasOffers: boolean };
  }
}

export class FileCache {
  excess: Pick<Me, 'storageExcessBytes' | 'isStorageFull'> = {};
  readonly #engine: FeatureContext;
  readonly #scope: Scope;
  readonly #checking: Soon;
  /** Checks are queued, because a check that reads files back from a backup can take a long time. */
  readonly #checks = new SerialQueue();
  #haveDevicesChanged = true;
  #lastTrim: { readonly ms: number; readonly overBytes: number };

  constructor(engine: FeatureContext, scope: Scope) {
    this.#engine = engine;
    this.#scope = scope;
    // A check that fails is repeated after the next download.
    this.#checking = new Soon(scope, CACHE_CHECK_MS, () =>
      logOf(engine.platform, 'files').spawn(
        this.#checks.run(() => this.#check()),
        'The cache was not checked.',
      ),
    );
    this.#lastTrim = { ms: engine.platform.clock.nowMs(), overBytes: 0 };
  }

  /** Call this method when the cache may have grown. A device with a disk limit uses features/always-on/disk-limit.ts instead. */
  checkSoon(): void {
    if (!this.#engine.platform.fetchesOnRequest) this.#checking.request();
  }

  onDevicesChanged(): void {
    this.#haveDevicesChanged = true;
    this.checkSoon();
  }

  /**
   * A membership change may have removed a device that stored files, which this device may have to download in its
   * stead. So the next check is not postponed: on a phone, the page seldom runs for long.
   */
  onChainsChanged(): void {
    this.#lastTrim = { ...this.#lastTrim, ms: 0 };
  }

  async view(): Promise<StorageView> {
    const { swarm, platform, openPools } = this.#engine;
    const [stored, freeBytes] = await Promise.all([
      this.#storedFilesWithBackups(),
      platform.blobs.freeBytes(),
    ]);
    const pools = [...openPools.keys()]
      .map((poolId) => ({ poolId, ...storageUseOf(stored.filter((it) => it.pools.has(poolId))) }))
      .filter(({ files }) => files > 0)
      .sort((a, b) => b.bytes - a.bytes);
    const settings = swarm.settings.current;
    return {
      ...storageUseOf(stored),
      settings,
      pools,
      ...(freeBytes !== undefined && { freeBytes }),
    };
  }

  async lastCopies(pool?: string): Promise<readonly LastCopy[]> {
    return oldestFirst(await this.#storedFilesWithBackups(pool))
      .flatMap(({ file, offer, standing, isNeeded, isBackedUp }) => {
        if (offer === undefined || isBackedUp || !isLastCopy(standing)) return [];
        const isOnlyHere = standing === 'only';
        if (isNeeded && !isOnlyHere) return [];
        return {
          ...offer,
          size: file.size,
          ...(isOnlyHere && { isOnlyHere }),
          ...(isNeeded && { isNeeded }),
        };
      })
      .slice(0, LAST_COPIES_LISTED_MAX);
  }

  async isLastCopy({ id }: SharedFile): Promise<boolean> {
    return this.withAllOffers(async () => {
      await this.#loadAllFiles();
      const { openPools } = this.#engine;
      if (!isLastCopy(new FileKeepers(openPools).standing(id))) return false;
      await new BackedUpFiles(openPools).list([id]);
      return !(await new BackedUpFiles(openPools).confirm(id));
    });
  }

  /**
   * Runs `work` while all pools that have files are open. Otherwise a file from a sleeping pool would seem to belong to
   * no pool, and so to be safe to delete.
   */
  withAllOffers<T>(work: () => Promise<T>): Promise<T> {
    const { pools, sleep } = this.#engine;
    const offering = [...pools.values()].filter((it) => it.summary?.memos.files?.hasOffers ?? true);
    return sleep.whileOpen(
      offering.map(({ id }) => id),
      work,
    );
  }

  /**
   * Deletes files that enough other devices store, then files that only a few store, and then files that only a backup
   * has, each after a test download. Resolves to the number of bytes freed.
   */
  async freeUp(bytes: number, pool?: string, withSent = false): Promise<number> {
    const stored = await this.#storedFilesWithBackups(pool);
    const only = (wanted: Standing) => stored.filter(({ standing }) => standing === wanted);
    const sent = withSent ? only('first').filter(({ isSent }) => isSent) : [];
    const backedUp = stored.filter((it) => it.isBackedUp && isLastCopy(it.standing));
    let freed = 0;
    for (const files of [
      { onDevices: only('spare') },
      { onDevices: only('keeper') },
      { backedUp },
      { onDevices: sent },
    ])
      freed += await this.#deleteOldest(files, bytes - freed);
    return freed;
  }

  async #check(): Promise<void> {
    const { swarm, platform, pools, openPools } = this.#engine;
    if (this.#engine.isStarting) return this.checkSoon();
    const { cacheBytes } = swarm.settings.current;
    const over = () =>
      Math.max(0, bytesOf(swarm.files()) + (swarm.unread?.bytes ?? 0) - cacheBytes);
    const [ms, overBytes] = [platform.clock.nowMs(), over()];
    const hasSpare = () => !!swarm.unread?.spare || swarm.files().some(({ use }) => use.wasSpare);
    const mayFetch = this.#haveDevicesChanged && hasSpare();
    if (overBytes === 0) await this.#setExcess(0);
    if (overBytes === 0 && !mayFetch) return;
    const last = this.#lastTrim;
    const isSame = Math.abs(overBytes - last.overBytes) < cacheBytes * TRIM_AT_CHANGED_SHARE;
    const wakes =
      swarm.stored.hasUnread ||
      [...openPools.values()].some((it) => it.history.hasUnreadFiles) ||
      [...pools.values()].some((it) => it.summary?.memos.files?.hasOffers);
    if (wakes && isSame && ms < last.ms + TRIM_DELAY_MAX_MS) return this.checkSoon();
    await this.withAllOffers(() => this.#trim());
    this.#lastTrim = { ms, overBytes: over() };
  }

  async #trim(): Promise<void> {
    const { swarm, platform } = this.#engine;
    const { cacheBytes } = swarm.settings.current;
    await swarm.loadAll();
    if (this.#haveDevicesChanged) await this.#refetchEvicted();
    if (bytesOf(swarm.files()) <= cacheBytes) return this.#setExcess(0);
    const cached = (await this.#storedFilesWithBackups()).filter(countsForCache);
    const excess = sizeOf(cached) - cacheBytes;
    // A file larger than the whole cache is deleted even if only a few other devices store it. But like any file, it
    // first stays for a grace period, so that the person has time to save it.
    const beforeMs = platform.clock.nowMs() - CACHE_GRACE_MS;
    const isOnDevices = ({ file, standing }: StoredFile) =>
      file.size > cacheBytes ? !isLastCopy(standing) : standing === 'spare';
    const spare = cached.filter((it) => isOnDevices(it) || it.isBackedUp);
    const unused = spare.filter(({ file }) => file.use.usedMs < beforeMs);
    const onDevices = unused.filter(isOnDevices);
    const backedUp = unused.filter((it) => !isOnDevices(it));
    const lasting = Math.max(0, excess - sizeOf(spare));
    // Test downloads from a backup may take longer than a page runs on a phone. So the excess is updated before them,
    // or else a cache that still counts as full would block new downloads.
    if (backedUp.length > 0) await this.#setExcess(lasting);
    const freed = await this.#deleteOldest({ onDevices, backedUp }, excess, { wasSpare: true });
    if (freed < Math.min(excess, sizeOf(spare))) this.checkSoon();
    await this.#setExcess(lasting);
  }

  async #setExcess(bytes: number): Promise<void> {
    const { swarm, openPools } = this.#engine;
    const { settings } = swarm;
    const isFull = bytes > (CACHE_FULL_TIMES - 1) * settings.current.cacheBytes;
    const wasFull = settings.isFull;
    if (this.#scope.isClosed) return;
    if (bytes !== (this.excess.storageExcessBytes ?? 0) || isFull !== wasFull) {
      this.excess = {
        ...(bytes > 0 && { storageExcessBytes: bytes }),
        ...(isFull && { isStorageFull: true }),
      };
      this.#engine.changed();
    }
    await settings.setFull(isFull);
    if (!wasFull || isFull) return;
    await this.withAllOffers(async () => {
      for (const openPool of openPools.values()) openPool.files.retryWithoutSpace();
    });
  }

  /** [FILE-22] Downloads evicted files again, as far as they fit, if a device that was meant to store them is gone. */
  async #refetchEvicted(): Promise<void> {
    const { swarm, openPools, platform } = this.#engine;
    this.#haveDevicesChanged = false;
    const dropped = swarm
      .files()
      .filter(({ use, wanted, complete }) => use.wasSpare && !wanted && !complete);
    if (dropped.length === 0) return;
    const [stored, free = Number.POSITIVE_INFINITY] = await Promise.all([
      this.#storedFiles(),
      platform.blobs.freeBytes(),
    ]);
    const kept = stored.filter((it) => countsForCache(it) && it.standing !== 'spare');
    let remainingBytes = Math.min(
      swarm.settings.current.cacheBytes - sizeOf(kept),
      free - FREE_BYTES_RESERVED,
    );
    const keepers = new FileKeepers(openPools);
    for (const { id, size } of dropped) {
      const offer =
        size <= remainingBytes && !this.#scope.isClosed ? keepers.offerToKeep(id) : undefined;
      if (!offer?.openPool.files.wouldFetch(offer.entryId)) continue;
      remainingBytes -= size;
      await offer.openPool.files.fetch(offer.entryId);
    }
  }

  /**
   * With `marks.wasSpare`, a deleted file is downloaded again if too few other devices store it later. Files that only
   * a backup has never get this mark, because they would be downloaded again just to be deleted again.
   */
  async #deleteOldest(
    {
      onDevices = [],
      backedUp = [],
    }: Partial<Record<'onDevices' | 'backedUp', readonly StoredFile[]>>,
    bytes: number,
    marks?: { wasSpare: boolean },
  ): Promise<number> {
    const { swarm, openPools } = this.#engine;
    const keepers = new FileKeepers(openPools);
    const backups = new BackedUpFiles(openPools);
    const leftToBackup = new Set(backedUp.map(({ file }) => file));
    const mustStay = (file: SharedFile) =>
      this.#scope.isClosed || swarm.file(file.id) !== file || this.#isNeeded(file);
    let freed = 0;
    for (const { file, isNeeded, standing } of oldestFirst([...onDevices, ...backedUp])) {
      if (freed >= bytes || this.#scope.isClosed) break;
      if (isNeeded || mustStay(file)) continue;
      if (leftToBackup.has(file)) {
        const { usedMs } = file.use;
        // During the test download from the backup, the person may have opened the file or chosen to keep it.
        if (!(await backups.confirm(file.id)) || mustStay(file) || file.use.usedMs !== usedMs)
          continue;
      } else if (file.complete && ![standing, 'spare'].includes(keepers.standing(file.id))) {
        // The file stays, because another device deleted its copy while this device was deleting earlier files.
        continue;
      }
      freed += file.bytesStored;
      await swarm.dropContent(file.id, leftToBackup.has(file) ? {} : marks);
    }
    return freed;
  }

  /** Returns whether this device has offered the file in one of the person's pools, and no recipient has received it yet. */
  isUnsent({ id, use, wanted }: SharedFile): boolean {
    const { pools, swarm } = this.#engine;
    // Older versions did not store who has a file, so for their files the current transfer decides.
    if (use.isOlderThanCache && !wanted) return swarm.transferFacts(id)?.completeDevices.size === 0;
    const isOpen = (offer: string) => pools.get(poolOfOffer(offer))?.isMember;
    return [...use.offers].some(([offer, state]) => state === 'unsent' && isOpen(offer));
  }

  /**
   * Returns whether the file must stay. A partial file may be deleted if nobody requested it and its download has
   * stalled, because it may never complete. One that the person has paused stays, because its download will continue.
   */
  #isNeeded(file: SharedFile): boolean {
    const { swarm, isStarting } = this.#engine;
    const { id, use, wanted, complete } = file;
    if (isStarting || use.isKept || swarm.runningOffer(id) !== undefined) return true;
    if (complete) return this.isUnsent(file);
    const { state, queued } = swarm.transferFacts(id) ?? {};
    if (state === 'failed' || use.isPaused) return true;
    return wanted && (use.usedMs > 0 || state === 'receiving' || queued === true);
  }

  /** Waits until all open pools have read their files, because any pool may have pinned a file or rely on it. */
  async #loadAllFiles(): Promise<void> {
    const { openPools, replacing, swarm } = this.#engine;
    await replacing;
    await swarm.loadAll();
    await Promise.all([...openPools.values()].map((openPool) => openPool.allFiles()));
  }

  /** Works like `#storedFiles`, but first fetches the file lists of the backups that could affect the result. */
  async #storedFilesWithBackups(pool?: string): Promise<readonly StoredFile[]> {
    const { swarm, openPools } = this.#engine;
    await this.#loadAllFiles();
    const received = swarm.files().filter(({ complete, use }) => complete && use.offers.size === 0);
    await new BackedUpFiles(openPools).list(received.map(({ id }) => id));
    return this.#storedFiles(pool);
  }

  /** Resolves to the stored files of `pool`, or of all pools if `pool` is omitted. */
  async #storedFiles(pool?: string): Promise<readonly StoredFile[]> {
    const { swarm, openPools } = this.#engine;
    await this.#loadAllFiles();
    const keepers = new FileKeepers(openPools);
    const backups = new BackedUpFiles(openPools);
    const stored = new Map<string, StoredFile>();
    for (const file of swarm.files().filter(({ bytesStored }) => bytesStored > 0)) {
      const standing = file.complete ? keepers.standing(file.id) : 'spare';
      const [timeMs, isNeeded] = [file.use.usedMs, this.#isNeeded(file)];
      const isBackedUp = file.complete && backups.has(file.id);
      const isOnlyMine =
        file.complete && keepers.isOnlyMine(file.id) && !backups.outlastsLeaving(file.id);
      const copies = { standing, isBackedUp, isOnlyMine };
      stored.set(file.id, { file, pools: new Set(), timeMs, isNeeded, ...copies });
    }
    const inUse = new Set(this.#engine.filesInUse());
    for (const openPool of openPools.values()) {
      for (const entry of openPool.view().files) {
        const known = stored.get(openPool.files.ofEntry(entry.id)?.id ?? '');
        if (known === undefined) continue;
        known.pools.add(openPool.id);
        known.isSent ||= entry.mine;
        if (openPool.isMember) known.offer ??= { poolId: openPool.id, entryId: entry.id };
        known.timeMs = Math.max(known.timeMs, entry.timeMs);
        if (openPool.isOwn || entry.isPinned || inUse.has(entry.id)) known.isNeeded = true;
      }
    }
    return [...stored.values()].filter(({ pools }) => pool === undefined || pools.has(pool));
  }
}

function countsForCache({ file, isNeeded }: StoredFile): boolean {
  return !isNeeded && !file.use.isOlderThanCache;
}

function oldestFirst(stored: readonly StoredFile[]): readonly StoredFile[] {
  return stored.toSorted((a, b) => a.timeMs - b.timeMs);
}

function bytesOf(files: readonly SharedFile[]): number {
  return files.reduce((sum, { bytesStored }) => sum + bytesStored, 0);
}

function sizeOf(stored: readonly StoredFile[]): number {
  return bytesOf(stored.map(({ file }) => file));
}

function storageUseOf(stored: readonly StoredFile[]): StorageUse {
  const unneeded = stored.filter(({ isNeeded }) => !isNeeded);
  const lastCopyBytes = sizeOf(unneeded.filter((it) => !it.isBackedUp && isLastCopy(it.standing)));
  const onlyHere = stored.filter((it) => !it.isBackedUp && it.standing === 'only');
  const onlyMine = stored.filter(({ isOnlyMine }) => isOnlyMine);
  return {
    bytes: sizeOf(stored),
    freeableBytes: sizeOf(unneeded) - lastCopyBytes,
    files: stored.length,
    onlyHereFiles: onlyHere.length,
    onlyHereBytes: sizeOf(onlyHere),
    onlyMineFiles: onlyMine.length,
    onlyMineBytes: sizeOf(onlyMine),
    lastCopyBytes,
  };
}
