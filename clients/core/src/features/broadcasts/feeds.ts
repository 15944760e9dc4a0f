// Chooses which packets a child gets, and when. Sound goes first; pictures get what is left of the path.

import type { InFlight } from './in-flight.ts';
import {
  CACHE_BYTES_MAX,
  CACHE_PACKETS_MAX,
  CHILD_LAG_MS,
  LAGGING_KEPT_MS,
  PICTURE_WAIT_MS,
  REORDER_MS,
} from './limits.ts';
import type { SignedPacket } from './packets.ts';

export interface Feed {
  add(packet: SignedPacket, nowMs: number): void;
  /** The packet to send now, if any. The caller notes it as in flight before it asks again. */
  next(nowMs: number): SignedPacket | undefined;
  /** Gives up the packets that still wait. */
  rest(): readonly SignedPacket[];
  /** The child's path does not carry the whole broadcast. */
  isLagging(nowMs: number): boolean;
}

interface Waiting {
  readonly packet: SignedPacket;
  readonly sinceMs: number;
}

/** [CAST-10] For a child that lets sound overtake pictures. */
export class LaneFeed implements Feed {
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

  next(nowMs: number): SignedPacket | undefined {
    if (this.#sounds.length > 0) return this.#sounds.shift();
    this.#skipToKey(nowMs);
    const isDue = this.#pictures.length > 0 && this.#inFlight.hasRoom(nowMs);
    return isDue ? this.#pictures.shift()?.packet : undefined;
  }

  rest(): readonly SignedPacket[] {
    return this.#pictures.splice(0).map(({ packet }) => packet);
  }

  isLagging(nowMs: number): boolean {
    return this.#isOverdue(nowMs) || Math.abs(nowMs - this.#skippedMs) < LAGGING_KEPT_MS;
  }

  /**
   * Pictures are left out only for a newer key frame, and a key frame that has begun is finished. So the picture goes on
   * however slow the path is, and however rare key frames are.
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

/** [CAST-11] Where the child or the source is of b3f8dd52, packets must go in the order of their seqs. */
export class OrderedFeed implements Feed {
  readonly #inFlight: InFlight;
  readonly #waiting: Waiting[] = [];
  #last = { seq: 0, sound: 0 };
  /** All sound waits as long as some once had to, because a steady delay does no harm, and a changing one does. */
  #holdMs = 0;
  #isAwaitingPictures = false;
  #needsKey = false;

  constructor(inFlight: InFlight) {
    this.#inFlight = inFlight;
  }

  add(packet: SignedPacket, nowMs: number): void {
    if (packet.seq <= this.#last.seq || this.#waiting.length > 2 * CACHE_PACKETS_MAX) return;
    const at = this.#waiting.findLastIndex((it) => it.packet.seq < packet.seq) + 1;
    this.#waiting.splice(at, 0, { packet, sinceMs: nowMs });
  }

  next(nowMs: number): SignedPacket | undefined {
    for (let [first] = this.#waiting; first !== undefined; [first] = this.#waiting) {
      const { packet, sinceMs } = first;
      const isSound = packet.lane === 'sound';
      if (isSound && this.#holds(packet, Math.abs(nowMs - sinceMs))) return undefined;
      this.#waiting.shift();
      this.#last = { seq: packet.seq, sound: isSound ? packet.index : this.#last.sound };
      if (this.#fits(packet, nowMs)) return packet;
    }
    return undefined;
  }

  rest(): readonly SignedPacket[] {
    return this.#waiting.splice(0).map(({ packet }) => packet);
  }

  isLagging(nowMs: number): boolean {
    return this.#needsKey || this.#inFlight.lagMs(nowMs) > CHILD_LAG_MS / 2;
  }

  /** This device may have got the sound before older pictures. Those will not come once a later picture is here. */
  #holds({ seq, index }: SignedPacket, waitedMs: number): boolean {
    if (waitedMs < this.#holdMs) return true;
    const last = this.#last;
    const lacksPictures =
      last.sound > 0 &&
      seq - last.seq > index - last.sound &&
      this.#waiting.every(({ packet }) => packet.lane === 'sound');
    if (this.#isAwaitingPictures) this.#holdMs = Math.min(waitedMs, REORDER_MS);
    this.#isAwaitingPictures = lacksPictures && waitedMs < REORDER_MS;
    return this.#isAwaitingPictures;
  }

  #fits({ lane, isKey, isRestOfKey }: SignedPacket, nowMs: number): boolean {
    const queuedMs = this.#inFlight.queuedMs(nowMs);
    if (lane === 'sound') return queuedMs <= CHILD_LAG_MS;
    if (lane === 'both') {
      const isCaughtUp = isKey && this.#inFlight.lagMs(nowMs) === 0;
      this.#needsKey = queuedMs > CHILD_LAG_MS || (this.#needsKey && !isCaughtUp);
    } else if (isKey) this.#needsKey = queuedMs > 2 * PICTURE_WAIT_MS;
    else if (!isRestOfKey && queuedMs > PICTURE_WAIT_MS) this.#needsKey = true;
    return !this.#needsKey;
  }
}
