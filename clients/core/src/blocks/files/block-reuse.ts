// Copies those blocks of a download that this device already has in other files, so that only the remaining blocks are
// fetched. The download does not wait for the search: its requests are delayed only once a block has been found.

import { type Bytes, LEAVES_PER_FRAME_MAX } from '@rockpool/protocol';
import { freeBuffer } from '../../base/free-buffer.ts';
import type { Platform } from '../../base/ports.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import {
  PREFETCH_BLOCKS_MAX,
  PREFETCH_BLOCKS_PER_KNOWN_MIN,
  REUSE_BLOCKS_MIN,
  REUSE_PARALLEL_BLOCKS,
} from '../limits.ts';
import { audiencesOf } from './audience.ts';
import { Bitfield } from './bitfield.ts';
import type { BlockRequest, Download } from './download.ts';
import type { FileRegistry } from './file-registry.ts';
import type { FileState } from './file-state.ts';
import { type FindBlock, LeafIndex, type StoredBlock } from './leaf-index.ts';
import { LeafRequests, type ProvenLeaves, provenLeaves, splitLeaves } from './leaf-requests.ts';
import type { BlockSource } from './source.ts';

export interface ReuseDeps {
  readonly platform: Platform;
  readonly registry: FileRegistry;
  /** Returns whether only this person's devices are in the pool. `pool` is an id in hex. */
  isOwnPool(pool: string): boolean;
}

interface ReuseProgress {
  /** The source sends block hashes in batches, one per frame. This lists the first block of each unchecked batch. */
  readonly frames: number[];
  /** Each source is tried once. */
  readonly tried: WeakSet<BlockSource>;
  isRunning: boolean;
}

export class BlockReuse {
  readonly leafRequests: LeafRequests;
  readonly #deps: ReuseDeps;
  readonly #index: LeafIndex;
  readonly #progress = new WeakMap<Download, ReuseProgress>();

  constructor(deps: ReuseDeps) {
    this.#deps = deps;
    this.#index = new LeafIndex(deps.platform.clock, deps.registry);
    this.leafRequests = new LeafRequests(deps.platform.clock, deps.registry);
  }

  stop(): void {
    this.#index.stop();
    this.leafRequests.stop();
  }

  /**
   * Starts the search for local copies of a download's blocks. It is called for every block request, so that queued
   * downloads cause no search, and so that another source can supply the block hashes if the first one fails.
   */
  onRequest({ file, pools }: FileState, { download, source, block }: BlockRequest): void {
    const { peer, has } = source;
    if (download.file !== file || file.blocks < REUSE_BLOCKS_MIN || !download.wantsAll) return;
    if (!has.full) return;
    const progress = this.#progress.get(download) ?? newProgress(file.blocks, block);
    this.#progress.set(download, progress);
    if (progress.isRunning || progress.frames.length === 0 || progress.tried.has(source)) return;
    progress.isRunning = true;
    progress.tried.add(source);
    // For a file offered to the whole pool, only that pool's files are searched. Every member sees how fast the file
    // arrives, and could otherwise infer what this device has received in whispers.
    const audiences = pools.has(peer.pool) ? [peer.pool] : audiencesOf(peer);
    void this.#search(peer, audiences, file.size)
      .then((find) => find && this.#copyAll(download, source, progress.frames, find))
      .finally(() => {
        progress.isRunning = false;
        download.notToRequest = undefined;
        download.pump();
      });
  }

  /**
   * [FILE-17] Returns a function that takes the block hashes of a prefetch, and tells whether this device has enough of
   * those blocks to stop prefetching. It copies no block, because the hashes cannot be verified before the offer.
   */
  watchPrefetch(peer: Peer, size: number): (leaves: Bytes) => Promise<boolean> {
    const searching = this.#search(peer, audiencesOf(peer), size);
    let [seen, known] = [0, 0];
    return async (bytes) => {
      const leaves = splitLeaves(bytes);
      if (leaves.length === 0 || seen >= PREFETCH_BLOCKS_MAX) return false;
      seen += leaves.length;
      const find = await searching;
      known += leaves.filter((leaf) => find?.(leaf) !== undefined).length;
      return known * PREFETCH_BLOCKS_PER_KNOWN_MIN >= seen;
    };
  }

  /**
   * [FILE-16] Searches only the files that the given audiences could download from this device. A sender sees which
   * blocks are not requested, and would otherwise learn what this device has from other pools and whispers.
   */
  #search(peer: Peer, audiences: readonly string[], size: number) {
    const isOwn = this.#deps.isOwnPool(peer.pool);
    return this.#index.search(
      size,
      ({ servedPools }) => isOwn || audiences.some((audience) => servedPools.has(audience)),
    );
  }

  /**
   * Fetches each frame of block hashes from `source`, copies the blocks found locally, and removes the frame from
   * `frames`. If the source fails, the remaining frames are left for the next source.
   */
  async #copyAll(download: Download, source: BlockSource, frames: number[], find: FindBlock) {
    const { file } = download;
    for (let from = frames[0]; from !== undefined && !download.isOver; from = frames[0]) {
      if (missingBlocks(download, from).length > 0) {
        const answer = await this.leafRequests.ask(source.peer, file.root, from);
        if (answer.leaves.length === 0 || download.isOver) return;
        const proven = provenLeaves(file, from, answer);
        if (proven === undefined) return download.strike(source);
        await copyFrame({ download, source, frames, find }, from, proven);
      }
      frames.shift();
    }
  }
}

/** Orders the frames of block hashes so that the search begins where the download begins, at block `start`. */
function newProgress(blocks: number, start: number): ReuseProgress {
  const count = Math.ceil(blocks / LEAVES_PER_FRAME_MAX);
  const first = Math.floor(start / LEAVES_PER_FRAME_MAX);
  const frames = Array.from(
    { length: count },
    (_, at) => ((first + at) % count) * LEAVES_PER_FRAME_MAX,
  );
  return { frames, tried: new WeakSet(), isRunning: false };
}

/** Returns the missing blocks of the frame of leaves that begins at block `from`. */
function missingBlocks({ file }: Download, from: number): readonly number[] {
  const length = Math.min(LEAVES_PER_FRAME_MAX, file.blocks - from);
  return Array.from({ length }, (_, at) => from + at).filter((block) => !file.stored.has(block));
}

interface Copying {
  readonly download: Download;
  readonly source: BlockSource;
  readonly frames: readonly number[];
  readonly find: FindBlock;
}

async function copyFrame(copying: Copying, from: number, proven: ProvenLeaves): Promise<void> {
  const { download, source, frames, find } = copying;
  const found: [block: number, stored: StoredBlock][] = [];
  const others: number[] = [];
  for (const block of missingBlocks(download, from)) {
    const leaf = proven.leaves[block - from];
    const stored = leaf && find(leaf);
    if (stored === undefined) others.push(block);
    else found.push([block, stored]);
  }
  if (found.length > 0) download.notToRequest ??= storedOrUnexaminedBlocks(download, frames);
  const request = (blocks: readonly number[]) => {
    for (const block of blocks) {
      if (!download.file.stored.has(block)) download.notToRequest?.clear(block);
    }
    download.pump();
  };
  request(others);
  const queue = found.values();
  const work = async () => {
    for (const [block, stored] of queue) {
      if (download.isOver) return;
      const data = await stored.file.readBlock(stored.block);
      if (data !== undefined) {
        await download.addCopy(source, block, data, proven.proof(block - from));
        freeBuffer(data);
      }
      // The block is requested after all if its copy could not be read or has changed on disk.
      if (!download.file.stored.has(block)) request([block]);
    }
  };
  await Promise.all(Array.from({ length: REUSE_PARALLEL_BLOCKS }, work));
}

/**
 * Returns the blocks not to request yet: those that are stored, and those in the `frames` of hashes still to be
 * checked. Once one block has been found in another local file, more are likely to be found.
 */
function storedOrUnexaminedBlocks({ file }: Download, frames: readonly number[]): Bitfield {
  const blocks = new Bitfield(file.blocks, file.stored.bits);
  for (const from of frames) {
    for (let at = 0; at < LEAVES_PER_FRAME_MAX; at++) blocks.set(from + at);
  }
  return blocks;
}
