// Tracks what a listener has received: the newest packet, the loss and the delay.

import { LOSS_WINDOW_MS, NO_PICTURE_MS, THINNED_PERCENT_MAX } from './limits.ts';
import type { Lane, SignedPacket } from './packets.ts';

export class Reception {
  seq = 0;
  time = 0;
  /** Holds the indexes of the newest sound packet and the newest picture packet. */
  readonly newest: Record<Lane, number> = { sound: 0, picture: 0 };
  arrivedMs = Number.NEGATIVE_INFINITY;
  /** The depth is the number of connections between the source and this device. */
  depth = 0;
  /** The one-way delay from the source is estimated as half the sum of the hops' round-trip times. */
  wayMs = 0;
  /** The parent reports that it misses this share of the packets itself. */
  parentLossPercent = 0;
  /** The lag is the difference between this device's clock and the newest packet's time. */
  #lagMs = 0;
  /** The smallest lag seen is the baseline. Any lag above it is time that a packet has spent in queues. */
  #leastLagMs = Number.POSITIVE_INFINITY;
  /** Since this time, the source has sent video but none has arrived, as the sequence numbers of sound packets show. */
  #picturesMissingSinceMs: number | undefined;
  /** Holds the packet counts of the previous time window and of the current one. */
  #counts = [newCount(), newCount()] as const;
  #windowMs = Number.NEGATIVE_INFINITY;

  /**
   * Returns the share of lost packets, not counting video that was skipped up to a key frame. With an honest parent,
   * such loss occurs only if the connection is too slow even for sound.
   */
  get lossPercent(): number {
    return this.#percent('lost', 'received');
  }

  /** Returns the share of picture packets that were skipped up to a key frame, as happens on a slow connection. */
  get thinnedPercent(): number {
    if (this.arrivedMs - (this.#picturesMissingSinceMs ?? this.arrivedMs) > NO_PICTURE_MS)
      return 100;
    return this.#percent('skipped', 'pictures');
  }

  /** Returns whether the last hop delivers too few of the pictures that the parent has. */
  get isWeak(): boolean {
    return this.thinnedPercent - this.parentLossPercent > THINNED_PERCENT_MAX;
  }

  get delayMs(): number {
    return Math.round(this.wayMs + (this.seq === 0 ? 0 : this.#lagMs - this.#leastLagMs));
  }

  /** Returns false if this packet, or a later one of the same kind (sound or picture), has already arrived. */
  add({ seq, time, lane, index, isKey }: SignedPacket, nowMs: number): boolean {
    const before = this.newest[lane];
    if (index <= before) return false;
    if (Math.abs(nowMs - this.#windowMs) >= LOSS_WINDOW_MS / 2) {
      this.#counts = [this.#counts[1], newCount()];
      this.#windowMs = nowMs;
    }
    const [, count] = this.#counts;
    count.received++;
    if (before > 0) count[lane === 'picture' && isKey ? 'skipped' : 'lost'] += index - before - 1;
    if (lane === 'picture') {
      count.pictures++;
      this.#picturesMissingSinceMs = undefined;
    } else if (seq - index > this.newest.picture) this.#picturesMissingSinceMs ??= nowMs;
    [this.newest[lane], this.arrivedMs] = [index, nowMs];
    if (seq > this.seq) [this.seq, this.time, this.#lagMs] = [seq, time, nowMs - time];
    this.#leastLagMs = Math.min(this.#leastLagMs, this.#lagMs);
    return true;
  }

  /** Resets the loss counts, so that a new parent is not blamed for earlier losses. */
  forgetLoss(): void {
    this.#counts = [newCount(), newCount()];
    this.#picturesMissingSinceMs = undefined;
  }

  #percent(missed: 'lost' | 'skipped', got: 'received' | 'pictures'): number {
    const [before, now] = this.#counts;
    const part = before[missed] + now[missed];
    return Math.round((100 * part) / Math.max(1, part + before[got] + now[got]));
  }
}

const newCount = () => ({ received: 0, lost: 0, pictures: 0, skipped: 0 });
