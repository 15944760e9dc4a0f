// [FILE-10] Serves the blocks of a file that this device still hashes, so that a large file or a stream leaves at once.

import { BLOCK_BYTES, type Bytes, type ChannelFrame, concatBytes, toHex } from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import { DRAFT_ANNOUNCE_MS, DRAFT_STEP_BLOCKS_MAX } from '../limits.ts';
import { audienceAmong } from './audience.ts';
import type { ServedBlock } from './upload.ts';

interface Draft {
  readonly blob: string;
  readonly pools: ReadonlySet<string>;
  /** How many blocks, from the start of the file, can be served. None of them is partial. */
  blocks: number;
}

export interface SentDraft {
  /** The first `blocks` blocks can be read from the blob. `leaves` has the hashes of the new ones. */
  onStored(blocks: number, leaves: Bytes): void;
  /** Without a file, nothing will be offered. */
  end(file?: { readonly root: Bytes; readonly size: number }): void;
}

export class SentDrafts {
  readonly #platform: Platform;
  readonly #peers: () => Iterable<Peer>;
  /** By id (hex). */
  readonly #drafts = new Map<string, Draft>();

  constructor(platform: Platform, peers: () => Iterable<Peer>) {
    this.#platform = platform;
    this.#peers = peers;
  }

  /** A stream has no `size`. */
  begin(pools: readonly string[], blob: string, size: number | undefined): SentDraft {
    const id = this.#platform.random.bytes(32);
    const draft = { blob, pools: new Set(pools), blocks: 0 };
    this.#drafts.set(toHex(id), draft);
    const untold: Bytes[] = [];
    let announced = 0;
    let cancelTimer: (() => void) | undefined;
    const announce = () => {
      cancelTimer?.();
      cancelTimer = undefined;
      announced = draft.blocks;
      const leaves = concatBytes(...untold.splice(0));
      this.#tell(draft, { type: 'draft', id, blocks: announced, leaves, ...(size && { size }) });
    };
    return {
      onStored: (blocks, newLeaves) => {
        if (blocks === draft.blocks) return;
        draft.blocks = blocks;
        untold.push(newLeaves);
        if (blocks - announced >= Math.min(announced, DRAFT_STEP_BLOCKS_MAX)) announce();
        else cancelTimer ??= this.#platform.clock.after(DRAFT_ANNOUNCE_MS, announce);
      },
      end: (offered) => {
        cancelTimer?.();
        this.#drafts.delete(toHex(id));
        const file = offered && { root: offered.root, size: offered.size };
        if (announced > 0) this.#tell(draft, { type: 'draftEnd', id, ...(file && { file }) });
      },
    };
  }

  /** Undefined if `id` names no draft from which this device may get the block. */
  toServe(peer: Peer, id: Bytes, block: number): ServedBlock | undefined {
    const draft = this.#drafts.size === 0 ? undefined : this.#drafts.get(toHex(id));
    if (draft === undefined || block >= draft.blocks || !audienceAmong(draft.pools, peer))
      return undefined;
    return {
      read: async () => {
        const data = await this.#platform.blobs.read(draft.blob, block * BLOCK_BYTES, BLOCK_BYTES);
        return data.length === BLOCK_BYTES ? data : undefined;
      },
      proof: async () => [],
      onSent: () => {},
    };
  }

  #tell({ pools }: Draft, frame: ChannelFrame): void {
    for (const peer of this.#peers()) {
      if (audienceAmong(pools, peer)) peer.send(frame);
    }
  }
}
