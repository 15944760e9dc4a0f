// Keeps the automatically downloaded files within the size that the person set, and reports what takes up the space.

import { logOf } from '../../base/log.ts';
import { poolOfOffer } from '../../blocks/files/file-use.ts';
import type { SharedFile } from '../../blocks/files/shared-file.ts';
import type { EngineContext } from '../../engine/context.ts';
import type { StorageUse, StorageView } from './api.ts';
import { CACHE_CHECK_MS, CACHE_GRACE_MS } from './limits.ts';

interface StoredFile {
  readonly file: SharedFile;
  /** In hex. */
  readonly pools: Set<string>;
  /** The time of its newest offer or use. */
  timeMs: number;
  isFreeable: boolean;
}

export class FileCache {
  readonly #engine: EngineContext;
  #cancelCheck: (() => void) | undefined;
  #isStopped = false;

  constructor(engine: EngineContext) {
    this.#engine = engine;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelCheck?.();
  }

  /** To be called when the cache may have grown. A device with a disk limit uses features/always-on/disk-limit.ts instead. */
  checkSoon(): void {
    const { platform } = this.#engine;
    if (this.#isStopped || platform.fetchesOnRequest) return;
    this.#cancelCheck ??= platform.clock.after(CACHE_CHECK_MS, () => {
      this.#cancelCheck = undefined;
      // What fails is tried again after the next download.
      logOf(platform, 'files').spawn(this.#check(), 'The cache was not checked.');
    });
  }

  async view(): Promise<StorageView> {
    const { swarm, platform, rooms } = this.#engine;
    const [stored, freeBytes] = await Promise.all([this.#stored(), platform.blobs.room()]);
    const pools = [...rooms.keys()]
      .map((poolId) => ({ poolId, ...useOf(stored.filter((it) => it.pools.has(poolId))) }))
      .filter(({ files }) => files > 0)
      .sort((a, b) => b.bytes - a.bytes);
    const settings = swarm.settings.current;
    return { ...useOf(stored), settings, pools, ...(freeBytes !== undefined && { freeBytes }) };
  }

  /** Returns the bytes that were freed. */
  async freeUp(bytes: number, pool?: string): Promise<number> {
    const isInPool = ({ pools }: StoredFile) => pool === undefined || pools.has(pool);
    return this.#deleteOldest((await this.#stored()).filter(isInPool), bytes);
  }

  async #check(): Promise<void> {
    const { swarm, platform } = this.#engine;
    const { cacheBytes } = swarm.settings.current;
    if (this.#engine.isStarting) return this.checkSoon();
    if (bytesOf(swarm.files().filter(takesSpace)) <= cacheBytes) return;
    const cached = (await this.#stored()).filter(({ file }) => !file.use.isOlderThanCache);
    const excess = useOf(cached).freeableBytes - cacheBytes;
    // A file that is larger than the cache must stay until the person has saved it.
    const beforeMs = platform.clock.nowMs() - CACHE_GRACE_MS;
    const unused = cached.filter(({ file }) => file.use.usedMs < beforeMs);
    if ((await this.#deleteOldest(unused, excess)) < excess) this.checkSoon();
  }

  async #deleteOldest(stored: readonly StoredFile[], bytes: number): Promise<number> {
    const { swarm } = this.#engine;
    let freed = 0;
    for (const { file, isFreeable } of stored.toSorted((a, b) => a.timeMs - b.timeMs)) {
      if (freed >= bytes || this.#isStopped) break;
      if (!isFreeable || swarm.file(file.id) !== file || this.#isNeeded(file)) continue;
      freed += file.bytesStored;
      await swarm.dropContent(file.id);
    }
    return freed;
  }

  /** Whether this device has offered the file in a pool of the person, and no recipient has had it yet. */
  isUnsent({ id, use, wanted }: SharedFile): boolean {
    const { rooms, swarm } = this.#engine;
    // An earlier version did not store who has a file.
    if (use.isOlderThanCache && !wanted) return swarm.transferFacts(id)?.completeDevices.size === 0;
    const isOpen = (offer: string) => rooms.get(poolOfOffer(offer))?.isMember;
    return [...use.offers].some(([offer, state]) => state === 'unsent' && isOpen(offer));
  }

  /**
   * Whether the file must not be deleted. A partial file that nobody asked for and that does not grow is not needed, because it
   * may never become complete. A partial file that the person has paused stays, because its download will go on.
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

  /** Waits until all pools are read, because any of them may have pinned a file. */
  async #stored(): Promise<readonly StoredFile[]> {
    const { swarm, rooms, replacing } = this.#engine;
    await replacing;
    await Promise.all([...rooms.values()].map((room) => room.allEntries()));
    const stored = new Map<string, StoredFile>();
    for (const file of swarm.files().filter(takesSpace)) {
      const timeMs = file.use.usedMs;
      stored.set(file.id, { file, pools: new Set(), timeMs, isFreeable: !this.#isNeeded(file) });
    }
    const inUse = new Set(this.#engine.filesInUse());
    for (const room of rooms.values()) {
      for (const entry of room.view().files) {
        const known = stored.get(room.files.ofEntry(entry.id)?.id ?? '');
        if (known === undefined) continue;
        known.pools.add(room.id);
        known.timeMs = Math.max(known.timeMs, entry.timeMs);
        if (room.isOwn || entry.isPinned || inUse.has(entry.id)) known.isFreeable = false;
      }
    }
    return [...stored.values()];
  }
}

function takesSpace({ bytesStored }: SharedFile): boolean {
  return bytesStored > 0;
}

function bytesOf(files: readonly SharedFile[]): number {
  return files.reduce((sum, { bytesStored }) => sum + bytesStored, 0);
}

function useOf(stored: readonly StoredFile[]): StorageUse {
  return {
    bytes: bytesOf(stored.map(({ file }) => file)),
    freeableBytes: bytesOf(stored.flatMap(({ file, isFreeable }) => (isFreeable ? [file] : []))),
    files: stored.length,
  };
}
