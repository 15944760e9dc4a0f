// Decides which offered files are downloaded automatically: small ones, if there is enough free space. Others
// wait for a request.

import { type Bytes, toHex } from '@rockpool/protocol';
import { AUTO_DOWNLOAD_BYTES_MAX, FREE_BYTES_RESERVED } from '../limits.ts';
import type { Platform } from '../ports.ts';
import type { FileRegistry } from './file-registry.ts';
import type { FileState } from './file-state.ts';
import { type FileStores, fileId, SharedFile } from './shared-file.ts';

export interface Offer {
  readonly pool: string;
  readonly root: Bytes;
  readonly size: number;
  /** False for a file that only a request downloads. */
  readonly isAutomatic?: boolean;
}

/** Whether a file of this size is downloaded without a request. */
export function isAutoDownloaded(size: number): boolean {
  return size <= AUTO_DOWNLOAD_BYTES_MAX;
}

export interface OffersHost {
  readonly platform: Platform;
  readonly stores: FileStores;
  readonly registry: FileRegistry;
  /** Resolves when the stored files are known. */
  load(): Promise<void>;
  /** Files were offered in a pool, so its devices can be asked for them. */
  onOffered(pool: string, files: readonly FileState[]): void;
  /** Whether only this person's devices are in the pool (hex). */
  isOwnPool(pool: string): boolean;
  /** A file is complete in a further pool without a download. */
  onServed(fileState: FileState): void;
}

export class Offers {
  readonly #host: OffersHost;
  /** Offers that are not processed yet. */
  #pending: Offer[] = [];
  #processing: Promise<void> | undefined;

  constructor(host: OffersHost) {
    this.#host = host;
  }

  /** Adds an offer. Resolves once it is processed, together with others that arrive meanwhile. */
  add(offer: Offer): Promise<void> {
    this.#pending.push(offer);
    // Engine.start reports a store that cannot be read.
    this.#processing ??= this.#process().catch(() => {});
    return this.#processing;
  }

  /** Resolves once the offers so far are processed. */
  async settled(): Promise<void> {
    await this.#processing;
  }

  /** Adds the file to the registry. Undefined if too many sizes are claimed for this root. */
  register({ pool, root, size }: Offer): FileState | undefined {
    const { stores, registry } = this.#host;
    const blob = this.newBlobName();
    const fileState =
      registry.get(fileId(root, size)) ?? registry.add(new SharedFile(root, size, blob, stores));
    if (fileState === undefined) return undefined;
    registry.addToPool(fileState, pool);
    // [FILE-5] An empty file is no secret, and nothing is from the person's own devices.
    const { file } = fileState;
    const isServed = size === 0 || (file.complete && this.#host.isOwnPool(pool));
    if (isServed && !file.servedPools.has(pool)) {
      file.servedPools.add(pool);
      this.#host.onServed(fileState);
    }
    return fileState;
  }

  newBlobName(): string {
    return toHex(this.#host.platform.random.bytes(16));
  }

  async #process(): Promise<void> {
    const { platform, registry, load, onOffered } = this.#host;
    await load();
    let freeBytes = await this.#freeBytesLeft();
    const offers = this.#pending;
    this.#pending = [];
    this.#processing = undefined;
    const byPool = new Map<string, FileState[]>();
    for (const offer of offers) {
      const { pool, root, size, isAutomatic = true } = offer;
      const small = isAutomatic && !platform.fetchesOnRequest && isAutoDownloaded(size);
      // Do not allocate memory for large files that nobody requested: false offers cost their author nothing.
      if (!small && registry.get(fileId(root, size)) === undefined) continue;
      const fileState = this.register(offer);
      if (fileState === undefined) continue;
      const { file } = fileState;
      const inPool = byPool.get(pool) ?? [];
      inPool.push(fileState);
      byPool.set(pool, inPool);
      if (file.complete || registry.awaited.has(fileState)) continue;
      const missing = size - file.bytesHeld;
      file.wanted ||= small && missing <= freeBytes;
      if (!file.wanted) continue;
      registry.awaited.update(fileState);
      freeBytes -= missing;
    }
    for (const [pool, files] of byPool) onOffered(pool, files);
  }

  /** Free space for further automatic downloads, after those that are pending. */
  async #freeBytesLeft(): Promise<number> {
    const freeBytes = await this.#host.platform.blobs.room().catch(() => undefined);
    return (
      (freeBytes ?? Number.POSITIVE_INFINITY) -
      FREE_BYTES_RESERVED -
      this.#host.registry.awaited.bytes
    );
  }
}
