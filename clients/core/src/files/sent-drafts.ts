// [FILE-10] Serves the blocks of a file that this device still hashes, so that a large file leaves at once.

import {
  BLOCK_BYTES,
  type Bytes,
  blockLength,
  type ChannelFrame,
  concatBytes,
  toHex,
} from '@rockpool/protocol';
import { DRAFT_STEP_BLOCKS_MAX } from '../limits.ts';
import type { Peer } from '../mesh/peer.ts';
import type { Platform } from '../ports.ts';
import { audienceAmong } from './audience.ts';
import type { ServedBlock } from './upload.ts';

interface Draft {
  readonly blob: string;
  readonly size: number;
  readonly pools: ReadonlySet<string>;
  /** The number of first blocks that were announced. */
  blocks: number;
}

export interface SentDraft {
  /** This many first blocks can be read from the blob. `leaves` are those of the new ones. */
  onStored(blocks: number, leaves: Bytes): void;
  /** Without a root, the file will not be offered. */
  end(root?: Bytes): void;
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

  begin(pools: readonly string[], blob: string, size: number): SentDraft {
    const id = this.#platform.random.bytes(32);
    const draft = { blob, size, pools: new Set(pools), blocks: 0 };
    this.#drafts.set(toHex(id), draft);
    const untold: Bytes[] = [];
    return {
      onStored: (blocks, newLeaves) => {
        untold.push(newLeaves);
        if (blocks - draft.blocks < Math.min(draft.blocks, DRAFT_STEP_BLOCKS_MAX)) return;
        draft.blocks = blocks;
        const leaves = concatBytes(...untold.splice(0));
        this.#tell(draft, { type: 'draft', id, size, blocks, leaves });
      },
      end: (root) => {
        this.#drafts.delete(toHex(id));
        this.#tell(draft, { type: 'draftEnd', id, ...(root && { root }) });
      },
    };
  }

  /** Undefined if `id` names no draft from which this device may get the block. */
  toServe(peer: Peer, id: Bytes, block: number): ServedBlock | undefined {
    const draft = this.#drafts.size === 0 ? undefined : this.#drafts.get(toHex(id));
    if (draft === undefined || block >= draft.blocks || !audienceAmong(draft.pools, peer))
      return undefined;
    const length = blockLength(draft.size, block);
    return {
      read: async () => {
        const data = await this.#platform.blobs.read(draft.blob, block * BLOCK_BYTES, length);
        return data.length === length ? data : undefined;
      },
      proof: async () => [],
      onSent: () => {},
    };
  }

  #tell({ pools }: Draft, frame: ChannelFrame): void {
    for (const peer of this.#peers()) {
      if (peer.level === 2 && audienceAmong(pools, peer)) peer.send(frame);
    }
  }
}
