// Tracks a device from which a download gets blocks, and how many blocks the device is asked for at once.

import type { Peer } from '../../net/mesh/peer.ts';
import {
  BUSY_SOURCE_SILENCE_MS,
  REQUEST_QUEUE_MS,
  REQUESTS_PER_CONNECTION_MIN,
  REQUESTS_PER_SOURCE_MAX,
  SOURCE_SILENCE_MS,
  SOURCE_STRIKES_MAX,
} from '../limits.ts';
import { Bitfield } from './bitfield.ts';

export class BlockSource {
  readonly peer: Peer;
  readonly has: Bitfield;
  /** Maps each block with an open request to the request's transfer number. */
  readonly outstanding = new Map<number, number>();
  readonly refused = new Set<number>();
  lastActiveMs = 0;
  #window = REQUESTS_PER_CONNECTION_MIN;
  #invalidBlocks = 0;
  /**
   * While true, the source is asked for only one block at a time. It is set by an invalid block or a timeout, and from
   * the start for a peer that has often failed to deliver. The next block that arrives clears it.
   */
  #isOnProbation: boolean;
  /** [MESH-12] Rates how reliably the peer has delivered blocks in the past, as of the start of this download. */
  readonly credibility: number;

  constructor(peer: Peer, blocks: number) {
    this.peer = peer;
    this.has = new Bitfield(blocks);
    this.#isOnProbation = peer.score?.isSilent?.() === true;
    this.credibility = peer.score?.credibility?.() ?? 0;
  }

  /**
   * [CLI-4] Returns false after SOURCE_STRIKES_MAX invalid blocks of this file, and while the peer's score suspends it
   * as a source.
   */
  get isUsable(): boolean {
    return this.#invalidBlocks < SOURCE_STRIKES_MAX && this.peer.score?.rests('source') !== true;
  }

  /**
   * Returns whether the open requests have timed out. The timeout is longer while the connection carries other blocks,
   * because cancelling and repeating a request would only lengthen its queue.
   */
  isSilent(nowMs: number): boolean {
    const isBusy = nowMs - (this.peer.bulkMovedMs ?? Number.NEGATIVE_INFINITY) < SOURCE_SILENCE_MS;
    const limitMs = isBusy ? BUSY_SOURCE_SILENCE_MS : SOURCE_SILENCE_MS;
    // A block of any file counts as activity, because requests are served in order, and on a slow uplink the requests
    // for other files take minutes.
    const activeMs = Math.max(this.lastActiveMs, (isBusy && this.peer.blockArrivedMs) || 0);
    return this.outstanding.size > 0 && nowMs - activeMs >= limitMs;
  }

  /** Returns how many requests may be open. The number follows the source's rate. */
  get window(): number {
    const connections = this.peer.extra?.preferred?.length ?? 1;
    return this.#isOnProbation
      ? 1
      : Math.max(this.#window, REQUESTS_PER_CONNECTION_MIN * connections);
  }

  /**
   * Adjusts the window after a block has arrived `tookMs` after its request. The window grows until requests queue at
   * the source for REQUEST_QUEUE_MS, and shrinks beyond that. So a slow source holds up few blocks, and a source that
   * serves many devices is asked for a block only shortly before it can send it.
   */
  onBlock(tookMs: number): void {
    const step = tookMs <= (this.peer.roundTripMs ?? 0) + REQUEST_QUEUE_MS ? 1 : -1;
    this.#window = Math.min(REQUESTS_PER_SOURCE_MAX, this.window + step);
    this.#isOnProbation = false;
  }

  strike(reason: 'invalid' | 'silent'): void {
    if (reason === 'invalid') this.#invalidBlocks++;
    this.peer.score?.strike('source');
    this.#isOnProbation = true;
  }
}
