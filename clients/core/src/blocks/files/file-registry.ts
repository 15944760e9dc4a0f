// Indexes all files that this device knows, by Merkle root and size. The same root with another size counts as another
// file, so that a message that lies about the size cannot replace the real file or its stored blocks.

import { type Bytes, toHex } from '@rockpool/protocol';
import type { Clock } from '../../base/ports.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import { SIZES_PER_ROOT_MAX } from '../limits.ts';
import { audiencesOf, isServedTo } from './audience.ts';
import { AwaitedFiles } from './awaited-files.ts';
import { createFileState, type FileState } from './file-state.ts';
import type { SharedFile } from './shared-file.ts';

export class FileRegistry {
  readonly awaited = new AwaitedFiles();
  readonly #clock: Clock;
  readonly #files = new Map<string, FileState>();
  readonly #byRoot = new Map<string, FileState[]>();
  readonly #byPool = new Map<string, Set<FileState>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get(id: string): FileState | undefined {
    return this.#files.get(id);
  }

  all(): Iterable<FileState> {
    return this.#files.values();
  }

  ofRoot(root: Bytes): readonly FileState[] {
    return this.#byRoot.get(toHex(root)) ?? [];
  }

  /**
   * Returns the file from which the peer may get the block. If several sizes match the root, the most complete file is
   * chosen.
   */
  toServe(peer: Peer, { root, block }: { root: Bytes; block: number }): FileState | undefined {
    let best: FileState | undefined;
    for (const fileState of this.ofRoot(root)) {
      const { file } = fileState;
      if (!isServedTo(peer, file) || !file.stored.has(block)) continue;
      if (file.complete) return fileState;
      if (best === undefined || file.stored.count > best.file.stored.count) best = fileState;
    }
    return best;
  }

  /** Returns the files for which the peer may be asked, in the order in which their offers were read. */
  sharedWith(peer: Peer): readonly FileState[] {
    return audiencesOf(peer).flatMap((pool) => [...(this.#byPool.get(pool) ?? [])]);
  }

  /** Returns undefined if too many sizes are already claimed for the file's root. */
  add(file: SharedFile): FileState | undefined {
    const root = toHex(file.root);
    const others = this.#byRoot.get(root) ?? [];
    if (others.length >= SIZES_PER_ROOT_MAX && file.stored.count === 0) return undefined;
    const fileState = createFileState(file, this.#clock.nowMs());
    this.#files.set(file.id, fileState);
    this.#byRoot.set(root, [...others, fileState]);
    return fileState;
  }

  /** Records that the file was offered in this pool, whose devices can then be asked for it. */
  addToPool(fileState: FileState, pool: string): void {
    fileState.pools.add(pool);
    const inPool = this.#byPool.get(pool) ?? new Set();
    this.#byPool.set(pool, inPool.add(fileState));
  }

  /** Stops asking for and serving the file in the given pools. If no other pool has the file, removes it and returns true. */
  withdraw(fileState: FileState, pools: readonly string[]): boolean {
    const { file } = fileState;
    for (const pool of pools) {
      for (const all of [fileState.pools, file.servedPools]) all.delete(pool);
      this.#byPool.get(pool)?.delete(fileState);
    }
    if (fileState.pools.size + file.servedPools.size > 0) return false;
    file.wanted = false;
    this.awaited.update(fileState);
    const root = toHex(file.root);
    this.#files.delete(file.id);
    this.#byRoot.set(
      root,
      this.ofRoot(file.root).filter((other) => other.file.id !== file.id),
    );
    return true;
  }
}
