// Decides which offered files are downloaded automatically: those that the settings allow, if there is enough free
// space. Other files wait for a request.

import { type Bytes, toHex } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { Platform } from '../../base/ports.ts';
import { FREE_BYTES_RESERVED, SMALL_FILE_BYTES_MAX } from '../limits.ts';
import type { FileRegistry } from './file-registry.ts';
import type { StoredFileSettings } from './file-settings.ts';
import type { FileState } from './file-state.ts';
import { trackOffer } from './file-use.ts';
import type { PrefetchGrowth, ReceivedPrefetches } from './received-prefetches.ts';
import { type FileStores, fileId, SharedFile } from './shared-file.ts';
import type { StoredFiles } from './stored-files.ts';

export interface OfferedFile {
  /** The audience is the pool, or a smaller audience within the pool. */
  readonly audience: string;
  readonly root: Bytes;
  readonly size: number;
  /**
   * The id of the pool whose settings decide whether the file is downloaded automatically. Without it, the file is
   * downloaded only on request.
   */
  readonly automaticIn?: string;
  /** This is the time of the message that offers the file. */
  readonly offeredMs?: number;
}

export interface OffersDeps {
  readonly platform: Platform;
  readonly stores: FileStores;
  readonly registry: FileRegistry;
  readonly settings: StoredFileSettings;
  readonly prefetches: ReceivedPrefetches;
  readonly stored: StoredFiles;
  /** Resolves when the stored files with these roots are known. */
  load(roots: readonly Bytes[]): Promise<void>;
  /** Is called when files were offered in a pool, so that the pool's devices can be asked for them. */
  onOffered(pool: string, files: readonly FileState[]): void;
  /** Returns whether only this person's devices are in the pool. `pool` is an id in hex. */
  isOwnPool(pool: string): boolean;
  /** Is called when this device starts serving a file that it already has to one more pool. */
  onServed(fileState: FileState): void;
}

export class Offers {
  readonly #deps: OffersDeps;
  #pending: OfferedFile[] = [];
  #processing: Promise<void> | undefined;

  constructor(deps: OffersDeps) {
    this.#deps = deps;
  }

  /** Adds an offer. Resolves once the offer is processed, together with other offers that arrive meanwhile. */
  add(offer: OfferedFile): Promise<void> {
    this.#pending.push(offer);
    this.#processing ??= this.#process().catch(
      logOf(this.#deps.platform, 'files').warning('Offers of files were not processed.'),
    );
    return this.#processing;
  }

  /** Resolves once the offers so far are processed. */
  async settled(): Promise<void> {
    await this.#processing;
  }

  /** Adds the file to the registry. Returns undefined if too many sizes are already claimed for the file's root. */
  register({ audience: pool, root, size }: OfferedFile): FileState | undefined {
    const { registry } = this.#deps;
    const fileState = registry.get(fileId(root, size)) ?? registry.add(this.#newFile(root, size));
    if (fileState === undefined) return undefined;
    registry.addToPool(fileState, pool);
    // [FILE-5] A pool must normally prove that it has a file before this device serves the file there. An empty file
    // needs no proof, and neither do the person's own devices.
    const { file } = fileState;
    const isServed = size === 0 || (file.complete && this.#deps.isOwnPool(pool));
    if (isServed && !file.servedPools.has(pool)) {
      file.servedPools.add(pool);
      this.#deps.onServed(fileState);
    }
    return fileState;
  }

  #newFile(root: Bytes, size: number): SharedFile {
    const { stores, prefetches } = this.#deps;
    const prefetch = prefetches.take(fileId(root, size));
    const file = new SharedFile(root, size, prefetch?.blob ?? this.newBlobName(), stores);
    file.prefetch = prefetch;
    return file;
  }

  /**
   * Refuses a prefetch if this device knows a file of the same size. That is most likely the same file, which need not
   * be downloaded again.
   */
  async acceptsPrefetch(
    pool: string,
    { size, addedBytes, isStream }: PrefetchGrowth,
  ): Promise<boolean> {
    const { platform, registry, settings } = this.#deps;
    if (platform.fetchesOnRequest || !settings.comesByItself(pool, size)) return false;
    if (!this.#fitsCache(pool, size) || this.#isFull(pool)) return false;
    if (!isStream) for (const { file } of registry.all()) if (file.size === size) return false;
    return addedBytes <= (await this.#remainingFreeBytes());
  }

  newBlobName(): string {
    const { platform, stored } = this.#deps;
    const name = toHex(platform.random.bytes(16));
    if (stored.hasUnread) stored.newBlobs.add(name);
    return name;
  }

  async #process(): Promise<void> {
    const { platform, registry, settings, stored, load, onOffered } = this.#deps;
    let freeBytes: number;
    try {
      do {
        await load(this.#pending.map(({ root }) => root));
        freeBytes = await this.#remainingFreeBytes();
      } while (!this.#pending.every(({ root }) => stored.isLoaded(root)));
    } finally {
      this.#processing = undefined;
    }
    const offers = this.#pending;
    this.#pending = [];
    const byPool = new Map<string, FileState[]>();
    for (const offer of offers) {
      const { audience: pool, root, size, automaticIn } = offer;
      if (platform.fetchesOnRequest && registry.get(fileId(root, size)) === undefined) continue;
      const fileState = this.register(offer);
      if (fileState === undefined) continue;
      const { file } = fileState;
      const inPool = byPool.get(pool) ?? [];
      inPool.push(fileState);
      byPool.set(pool, inPool);
      if (automaticIn !== undefined) trackOffer(file.use, offer.offeredMs ?? 0);
      if (file.complete || registry.awaited.has(fileState)) continue;
      const missing = size - file.bytesStored;
      if (automaticIn !== undefined && !platform.fetchesOnRequest && !file.use.isDeclined) {
        const comes = this.#fitsCache(pool, missing) && settings.comesByItself(automaticIn, size);
        file.wanted ||= comes && missing <= freeBytes && !this.#isFull(pool);
        fileState.wasTooLargeForDisk = comes && !file.wanted;
      }
      if (!file.wanted) continue;
      registry.awaited.update(fileState);
      freeBytes -= missing;
    }
    for (const [pool, files] of byPool) onOffered(pool, files);
  }

  /**
   * Returns whether the pending downloads plus `bytes` fit in the cache; any excess would only be evicted again. Small
   * files always pass, so that large downloads that never finish cannot block a photo.
   */
  #fitsCache(pool: string, bytes: number): boolean {
    const { registry, settings, isOwnPool } = this.#deps;
    if (bytes <= SMALL_FILE_BYTES_MAX || isOwnPool(pool)) return true;
    return registry.awaited.bytes + bytes <= settings.current.cacheBytes;
  }

  #isFull(pool: string): boolean {
    return this.#deps.settings.isFull && !this.#deps.isOwnPool(pool);
  }

  /** Resolves with the space that remains for further automatic downloads once the pending downloads are done. */
  async #remainingFreeBytes(): Promise<number> {
    // The blob port logs its own failure, which is treated like a platform that does not report its free space.
    const freeBytes = await this.#deps.platform.blobs.freeBytes().catch(() => undefined);
    const { registry, prefetches } = this.#deps;
    const pending = registry.awaited.bytes + prefetches.bytes;
    return (freeBytes ?? Number.POSITIVE_INFINITY) - FREE_BYTES_RESERVED - pending;
  }
}
