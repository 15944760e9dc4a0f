// [FILE-10] Serves the blocks of a file that this device is still hashing, so that the transfer of a large file or a
// stream starts at once.

import { BLOCK_BYTES, type Bytes, type ChannelFrame, concatBytes, toHex } from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import { PREFETCH_ANNOUNCE_MS, PREFETCH_STEP_BLOCKS_MAX } from '../limits.ts';
import { audienceAmong } from './audience.ts';
import type { ServedBlock } from './upload.ts';

interface Prefetch {
  readonly blob: string;
  readonly pools: ReadonlySet<string>;
  /** This many blocks, from the start of the file, can be served. All of these blocks have their full length. */
  blocks: number;
}

export interface SentPrefetch {
  /** Reports that the first `blocks` blocks can be read from the blob. `leaves` has the hashes of the new blocks. */
  onStored(blocks: number, leaves: Bytes): void;
  /** Ends the prefetch. Omit `file` if the file will not be sent after all, so that receivers discard the blocks. */
  end(file?: { readonly root: Bytes; readonly size: number }): void;
}

export class SentPrefetches {
  readonly #platform: Platform;
  readonly #peers: () => Iterable<Peer>;
  /** The map's keys are prefetch ids in hex. */
  readonly #prefetches = new Map<string, Prefetch>();

  constructor(platform: Platform, peers: () => Iterable<Peer>) {
    this.#platform = platform;
    this.#peers = peers;
  }

  /** A stream has no `size`. */
  begin(pools: readonly string[], blob: string, size: number | undefined): SentPrefetch {
    const id = this.#platform.random.bytes(32);
    const prefetch = { blob, pools: new Set(pools), blocks: 0 };
    this.#prefetches.set(toHex(id), prefetch);
    const untold: Bytes[] = [];
    let announced = 0;
    let cancelTimer: (() => void) | undefined;
    const announce = () => {
      cancelTimer?.();
      cancelTimer = undefined;
      announced = prefetch.blocks;
      const leaves = concatBytes(...untold.splice(0));
      this.#tell(prefetch, { type: 'draft', id, blocks: announced, leaves, ...(size && { size }) });
    };
    return {
      onStored: (blocks, newLeaves) => {
        if (blocks === prefetch.blocks) return;
        prefetch.blocks = blocks;
        untold.push(newLeaves);
        if (blocks - announced >= Math.min(announced, PREFETCH_STEP_BLOCKS_MAX)) announce();
        else cancelTimer ??= this.#platform.clock.after(PREFETCH_ANNOUNCE_MS, announce);
      },
      end: (offered) => {
        cancelTimer?.();
        this.#prefetches.delete(toHex(id));
        const file = offered && { root: offered.root, size: offered.size };
        if (announced > 0) this.#tell(prefetch, { type: 'draftEnd', id, ...(file && { file }) });
      },
    };
  }

  /** Returns undefined if `id` names no prefetch from which the peer may get the block. */
  toServe(peer: Peer, id: Bytes, block: number): ServedBlock | undefined {
    const prefetch = this.#prefetches.size === 0 ? undefined : this.#prefetches.get(toHex(id));
    if (prefetch === undefined || block >= prefetch.blocks || !audienceAmong(prefetch.pools, peer))
      return undefined;
    return {
      read: async () => {
        const data = await this.#platform.blobs.read(
          prefetch.blob,
          block * BLOCK_BYTES,
          BLOCK_BYTES,
        );
        return data.length === BLOCK_BYTES ? data : undefined;
      },
      proof: async () => [],
      onSent: () => {},
    };
  }

  #tell({ pools }: Prefetch, frame: ChannelFrame): void {
    for (const peer of this.#peers()) {
      if (audienceAmong(pools, peer)) peer.send(frame);
    }
  }
}
