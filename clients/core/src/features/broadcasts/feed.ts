// Schedules the packets for one child in a broadcast's tree. Sound goes first, and video uses the remaining bandwidth.

import type { InFlight } from './in-flight.ts';
import { CACHE_BYTES_MAX, CACHE_PACKETS_MAX, CHILD_LAG_MS, LAGGING_KEPT_MS } from './limits.ts';
import type { SignedPacket } from './packets.ts';

interface Waiting {
  readonly packet: SignedPacket;
  readonly sinceMs: number;
}

/** [CAST-10] Sound and video have separate queues, so that sound can overtake video. */
export class Feed {
  readonly #inFlight: InFlight;
  readonly #pictureWaitMs: number;
  readonly #sounds: SignedPacket[] = [];
  readonly #pictures: Waiting[] = [];
  #needsKey = false;
  #skippedMs = Number.NEGATIVE_INFINITY;

  constructor(inFlight: InFlight, pictureWaitMs: number) {
    this.#inFlight = inFlight;
    this.#pictureWaitMs = pictureWaitMs;
  }

  add(packet: SignedPacket, nowMs: number): void {
    if (packet.lane !== 'picture') {
      if (this.#inFlight.queuedMs(nowMs) <= CHILD_LAG_MS) this.#sounds.push(packet);
      return;
    }
    const pictures = this.#pictures;
    const bytes = pictures.reduce((sum, it) => sum + it.packet.body.length, 0);
    const isFull = bytes > CACHE_BYTES_MAX || pictures.length > CACHE_PACKETS_MAX;
    if (isFull && packet.isKey) pictures.length = 0;
    this.#needsKey = !packet.isKey && (isFull || this.#needsKey);
    if (!this.#needsKey) pictures.push({ packet, sinceMs: nowMs });
    if (isFull) this.#skippedMs = nowMs;
  }

  /** Returns the packet to send now, if any. The caller must record the packet as in flight before calling again. */
  next(nowMs: number): SignedPacket | undefined {
    if (this.#sounds.length > 0) return this.#sounds.shift();
    this.#skipToKey(nowMs);
    const isDue = this.#pictures.length > 0 && this.#inFlight.hasSpace(nowMs);
    return isDue ? this.#pictures.shift()?.packet : undefined;
  }

  /** Removes and returns the packets that are still waiting. */
  rest(): readonly SignedPacket[] {
    return this.#pictures.splice(0).map(({ packet }) => packet);
  }

  /** Returns whether the child's path is too slow for the whole broadcast. */
  isLagging(nowMs: number): boolean {
    return this.#isOverdue(nowMs) || Math.abs(nowMs - this.#skippedMs) < LAGGING_KEPT_MS;
  }

  /**
   * Drops overdue video, but only up to a newer key frame, and never in the middle of a key frame. So the video keeps
   * moving, even on a very slow connection or with rare key frames.
   */
  #skipToKey(nowMs: number): void {
    if (!this.#isOverdue(nowMs) || this.#pictures[0]?.packet.isRestOfKey) return;
    const keyAt = this.#pictures.findLastIndex(({ packet }) => packet.isKey);
    if (keyAt <= 0) return;
    this.#pictures.splice(0, keyAt);
    this.#skippedMs = nowMs;
  }

  #isOverdue(nowMs: number): boolean {
    return Math.abs(nowMs - (this.#pictures[0]?.sinceMs ?? nowMs)) > this.#pictureWaitMs;
  }
}
