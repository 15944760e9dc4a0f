// [FILE-10] Downloads the first blocks of a file while the sender is still hashing the file. Nobody sees these blocks,
// and no row refers to them, until the signed offer proves them.

import {
  BLOCK_BYTES,
  type Bytes,
  blockCount,
  type ChannelFrame,
  equalBytes,
} from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { Platform } from '../../base/ports.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import { PREFETCH_BLOCKS_MAX, PREFETCH_BYTES_MIN, PREFETCH_WAIT_MS } from '../limits.ts';
import { Bitfield } from './bitfield.ts';
import { Download, type DownloadDeps } from './download.ts';
import type { PrefetchBlocks } from './prefetch-blocks.ts';
import { fileId } from './shared-file.ts';

type Frame<T> = Extract<ChannelFrame, { type: T }>;

export interface PrefetchGrowth {
  /** This is the size of the file or, for a stream, the bytes read so far. */
  readonly size: number;
  /** This many bytes of `size` have not been accepted before. */
  readonly addedBytes: number;
  readonly isStream: boolean;
}

export interface ReceivedPrefetchesDeps extends Pick<DownloadDeps, 'request' | 'cancel'> {
  readonly platform: Platform;
  newBlobName(): string;
  /** Resolves with whether a file of the given size from this peer would be downloaded without a request. */
  accepts(peer: Peer, growth: PrefetchGrowth): Promise<boolean>;
  /**
   * Returns a function that takes the block hashes of a prefetch, and tells whether this device has so many of those
   * blocks in other files that prefetching should stop.
   */
  watchPrefetch(peer: Peer, size: number): (leaves: Bytes) => Promise<boolean>;
}

interface Prefetch {
  readonly id: Bytes;
  /** The size is undefined for a stream. */
  readonly size: number | undefined;
  readonly blob: string;
  readonly leaves: Bytes[];
  /** Counts the blocks that the sender has read. */
  readyBlocks: number;
  /** No bytes beyond this number are requested. */
  acceptedBytes: number;
  /** A refused prefetch is remembered until the sender ends it, so that its later frames do not restart it. */
  state: 'open' | 'checking' | 'refused';
  /** The download is undefined unless the prefetch is accepted. */
  download?: Download | undefined;
  isKnown?: (leaves: Bytes) => Promise<boolean>;
  /** Is set once the sender has named the file's root. */
  ended?: { readonly file: string; readonly blocks: number; cancelTimer(): void };
}

export class ReceivedPrefetches {
  readonly #deps: ReceivedPrefetchesDeps;
  /** Each peer has at most one prefetch. */
  readonly #prefetches = new Map<Peer, Prefetch>();

  constructor(deps: ReceivedPrefetchesDeps) {
    this.#deps = deps;
  }

  /** Returns how many bytes the running prefetches may still add to the store. */
  get bytes(): number {
    let bytes = 0;
    for (const { download, ended, acceptedBytes } of this.#prefetches.values())
      if (download && !ended) bytes += acceptedBytes - download.file.stored.count * BLOCK_BYTES;
    return bytes;
  }

  onPrefetch(peer: Peer, { id, size, blocks, leaves }: Frame<'draft'>): void {
    if (this.#prefetches.get(peer)?.ended !== undefined) this.discard(peer);
    let prefetch = this.#prefetches.get(peer);
    if (prefetch === undefined) {
      const blob = this.#deps.newBlobName();
      prefetch = { id, size, blob, leaves: [], readyBlocks: 0, acceptedBytes: 0, state: 'open' };
      this.#prefetches.set(peer, prefetch);
    }
    if (!equalBytes(prefetch.id, id)) return;
    prefetch.readyBlocks = Math.max(prefetch.readyBlocks, blocks);
    void this.#acceptGrowth(peer, prefetch);
    if (leaves !== undefined) void this.#stopIfKnown(peer, prefetch, leaves);
    this.pump(peer);
  }

  /**
   * [FILE-17] Stops a prefetch if this device has enough of its blocks in other files. After the offer, those blocks
   * can be proven and copied.
   */
  async #stopIfKnown(peer: Peer, prefetch: Prefetch, leaves: Bytes): Promise<void> {
    prefetch.isKnown ??= this.#deps.watchPrefetch(peer, prefetch.size ?? PREFETCH_BYTES_MIN);
    if (await prefetch.isKnown(leaves)) prefetch.download?.stop();
  }

  onPrefetchEnd(peer: Peer, { id, file }: Frame<'draftEnd'>): void {
    const prefetch = this.#prefetches.get(peer);
    if (prefetch === undefined || prefetch.ended !== undefined || !equalBytes(prefetch.id, id))
      return;
    // If the final file is smaller than the size accepted for prefetching, the blob could have extra bytes at its end
    // that no hash covers, so the prefetch is discarded too.
    if (
      file === undefined ||
      prefetch.download === undefined ||
      file.size < prefetch.acceptedBytes
    ) {
      this.discard(peer);
      return;
    }
    prefetch.download.stop();
    // The file's last block never counts as prefetched. At least one block must be fetched with a Merkle proof, because
    // that proof verifies the prefetched blocks before it.
    let blocks = 0;
    while (prefetch.download.file.stored.has(blocks) && blocks < blockCount(file.size) - 1)
      blocks++;
    const cancelTimer = this.#deps.platform.clock.after(PREFETCH_WAIT_MS, () => this.discard(peer));
    prefetch.ended = { file: fileId(file.root, file.size), blocks, cancelTimer };
  }

  /** Hands over the prefetch of the file with the given id. The caller owns the prefetched content from then on. */
  take(file: string): PrefetchBlocks | undefined {
    for (const [peer, { ended, download, blob, leaves }] of this.#prefetches) {
      if (ended?.file !== file || download === undefined) continue;
      ended.cancelTimer();
      this.#prefetches.delete(peer);
      return { blob, leaves: leaves.slice(0, ended.blocks), written: download.written() };
    }
    return undefined;
  }

  discard(peer: Peer): void {
    const prefetch = this.#prefetches.get(peer);
    this.#prefetches.delete(peer);
    if (prefetch !== undefined) this.#refuse(prefetch);
  }

  stop(): void {
    for (const peer of [...this.#prefetches.keys()]) this.discard(peer);
  }

  pump(peer: Peer): void {
    const { download, readyBlocks = 0, acceptedBytes = 0 } = this.#prefetches.get(peer) ?? {};
    if (download === undefined) return;
    const acceptedBlocks = Math.floor(acceptedBytes / BLOCK_BYTES);
    const ready = new Bitfield(Math.min(readyBlocks, acceptedBlocks, PREFETCH_BLOCKS_MAX));
    ready.fill();
    download.addBlocksOf(peer, false, 0, ready.bits);
    download.pump();
  }

  /** Stops the prefetch and deletes its blob. If the deletion fails, the blob is deleted at the next start. */
  #refuse(prefetch: Prefetch): void {
    const { download, ended, blob } = prefetch;
    prefetch.state = 'refused';
    prefetch.download = undefined;
    ended?.cancelTimer();
    download?.stop();
    download
      ?.written()
      .then(() => this.#deps.platform.blobs.remove(blob))
      .catch(logOf(this.#deps.platform, 'files').warning('A draft stays until the next start.'));
  }

  /** A file is checked against this device's limits once, and a stream whenever it has grown. */
  async #acceptGrowth(peer: Peer, prefetch: Prefetch): Promise<void> {
    while (prefetch.state === 'open') {
      const size = prefetch.size ?? prefetch.readyBlocks * BLOCK_BYTES;
      const addedBytes = size - prefetch.acceptedBytes;
      if (addedBytes <= 0) return;
      prefetch.state = 'checking';
      const isStream = prefetch.size === undefined;
      const isAccepted = await this.#deps.accepts(peer, { size, addedBytes, isStream });
      if (this.#prefetches.get(peer) !== prefetch || prefetch.ended !== undefined) return;
      if (!isAccepted) return this.#refuse(prefetch);
      prefetch.state = 'open';
      prefetch.acceptedBytes = size;
      prefetch.download ??= this.#newDownload(prefetch);
      this.pump(peer);
    }
  }

  #newDownload({ id, size = PREFETCH_BLOCKS_MAX * BLOCK_BYTES, blob, leaves }: Prefetch): Download {
    const { platform, request, cancel } = this.#deps;
    const blocks = Math.min(blockCount(size), PREFETCH_BLOCKS_MAX);
    const target = {
      root: id,
      size,
      blocks,
      stored: new Bitfield(blocks),
      verifyLeaf: async (block: number, leaf: Bytes) => {
        leaves[block] = leaf;
        return true;
      },
      write: (block: number, data: Bytes) => platform.blobs.write(blob, block * BLOCK_BYTES, data),
    };
    return new Download(target, 0, { platform, request, cancel });
  }
}
