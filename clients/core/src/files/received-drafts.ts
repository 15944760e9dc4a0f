// [FILE-10] Downloads the first blocks of a file while its sender still hashes it. Nobody sees these blocks, and no row names
// them, until the signed offer proves them.

import {
  BLOCK_BYTES,
  type Bytes,
  blockCount,
  type ChannelFrame,
  equalBytes,
} from '@rockpool/protocol';
import { DRAFT_BLOCKS_MAX, DRAFT_WAIT_MS } from '../limits.ts';
import type { Peer } from '../mesh/peer.ts';
import type { Platform } from '../ports.ts';
import { Bitfield } from './bitfield.ts';
import { Download, type DownloadHost } from './download.ts';
import type { DraftBlocks } from './draft-blocks.ts';
import { fileId } from './shared-file.ts';

type Frame<T> = Extract<ChannelFrame, { type: T }>;

export interface ReceivedDraftsHost extends Pick<DownloadHost, 'request' | 'cancel'> {
  readonly platform: Platform;
  newBlobName(): string;
  /** Whether a file of this size from this device would come without a request. */
  accepts(peer: Peer, size: number): Promise<boolean>;
  /** Returns a function that takes the leaves of a new draft, and says whether enough of its blocks are here already. */
  watchDraft(peer: Peer, size: number): (leaves: Bytes) => Promise<boolean>;
}

interface Draft {
  readonly id: Bytes;
  readonly size: number;
  readonly blob: string;
  readonly leaves: Bytes[];
  /** The number of blocks that the sender has read. */
  readyBlocks: number;
  /** Undefined unless the draft is accepted. */
  download?: Download;
  isKnown?: (leaves: Bytes) => Promise<boolean>;
  /** Set once the sender has named the root. */
  ended?: { readonly file: string; readonly blocks: number; cancelTimer(): void };
}

export class ReceivedDrafts {
  readonly #host: ReceivedDraftsHost;
  /** A device has one draft at most. */
  readonly #drafts = new Map<Peer, Draft>();

  constructor(host: ReceivedDraftsHost) {
    this.#host = host;
  }

  /** What the drafts that are being downloaded may come to occupy. */
  get bytes(): number {
    const running = [...this.#drafts.values()].filter(({ download, ended }) => download && !ended);
    return running.reduce((sum, { size }) => sum + size, 0);
  }

  onDraft(peer: Peer, { id, size, blocks, leaves }: Frame<'draft'>): void {
    if (this.#drafts.get(peer)?.ended !== undefined) this.discard(peer);
    let draft = this.#drafts.get(peer);
    if (draft === undefined) {
      draft = { id, size, blob: this.#host.newBlobName(), leaves: [], readyBlocks: 0 };
      this.#drafts.set(peer, draft);
      void this.#begin(peer, draft);
    }
    if (!equalBytes(draft.id, id)) return;
    // The last block is fetched with its proof, so that there always is one that proves the others.
    draft.readyBlocks = Math.min(blocks, blockCount(draft.size) - 1, DRAFT_BLOCKS_MAX);
    if (leaves !== undefined) void this.#stopIfKnown(peer, draft, leaves);
    this.pump(peer);
  }

  /** [FILE-17] After the offer, the blocks that are here can be proven and copied. */
  async #stopIfKnown(peer: Peer, draft: Draft, leaves: Bytes): Promise<void> {
    draft.isKnown ??= this.#host.watchDraft(peer, draft.size);
    if (await draft.isKnown(leaves)) draft.download?.stop();
  }

  onDraftEnd(peer: Peer, { id, root }: Frame<'draftEnd'>): void {
    const draft = this.#drafts.get(peer);
    if (draft === undefined || draft.ended !== undefined || !equalBytes(draft.id, id)) return;
    if (root === undefined || draft.download === undefined) {
      this.discard(peer);
      return;
    }
    draft.download.stop();
    let blocks = 0;
    while (draft.download.file.held.has(blocks)) blocks++;
    const cancelTimer = this.#host.platform.clock.after(DRAFT_WAIT_MS, () => this.discard(peer));
    draft.ended = { file: fileId(root, draft.size), blocks, cancelTimer };
  }

  /** Hands over the draft of the file with this id. The caller owns its content from then on. */
  take(file: string): DraftBlocks | undefined {
    for (const [peer, { ended, download, blob, leaves }] of this.#drafts) {
      if (ended?.file !== file || download === undefined) continue;
      ended.cancelTimer();
      this.#drafts.delete(peer);
      return { blob, leaves: leaves.slice(0, ended.blocks), written: download.written() };
    }
    return undefined;
  }

  /** What cannot be deleted now is deleted at the next start. */
  discard(peer: Peer): void {
    const { download, ended, blob = '' } = this.#drafts.get(peer) ?? {};
    this.#drafts.delete(peer);
    ended?.cancelTimer();
    download?.stop();
    download
      ?.written()
      .then(() => this.#host.platform.blobs.remove(blob))
      .catch(() => {});
  }

  stop(): void {
    for (const peer of [...this.#drafts.keys()]) this.discard(peer);
  }

  pump(peer: Peer): void {
    const { download, readyBlocks = 0 } = this.#drafts.get(peer) ?? {};
    if (download === undefined || readyBlocks <= 0) return;
    const ready = new Bitfield(readyBlocks);
    ready.fill();
    download.addBlocksOf(peer, false, 0, ready.bits);
    download.pump();
  }

  async #begin(peer: Peer, draft: Draft): Promise<void> {
    const { platform, accepts, request, cancel } = this.#host;
    const { id, size, blob, leaves } = draft;
    if (!(await accepts(peer, size)) || this.#drafts.get(peer) !== draft) return;
    const blocks = Math.min(blockCount(size), DRAFT_BLOCKS_MAX);
    const target = {
      root: id,
      size,
      blocks,
      held: new Bitfield(blocks),
      verifyLeaf: async (block: number, leaf: Bytes) => {
        leaves[block] = leaf;
        return true;
      },
      write: (block: number, data: Bytes) => platform.blobs.write(blob, block * BLOCK_BYTES, data),
    };
    draft.download = new Download(target, 0, { platform, request, cancel });
    this.pump(peer);
  }
}
