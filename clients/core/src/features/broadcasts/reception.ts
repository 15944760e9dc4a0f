// What a listener knows of the packets that it has received: the newest one, their loss and their delay.

import { LOSS_WINDOW_MS, NO_PICTURE_MS, THINNED_PERCENT_MAX } from './limits.ts';
import type { Lane, SignedPacket } from './packets.ts';

export class Reception {
  seq = 0;
  time = 0;
  /** The index of the newest packet in each lane. */
  readonly newest: Record<Lane, number> = { sound: 0, picture: 0 };
  /** When the last packet arrived. */
  arrivedMs = Number.NEGATIVE_INFINITY;
  /** The number of connections from the source to this device. */
  depth = 0;
  /** Half the round trips of those connections. */
  wayMs = 0;
  /** What the parent says that it misses itself. */
  parentLossPercent = 0;
  /** The difference between this device's clock and the newest packet's time. */
  #lagMs = 0;
  /** The least such difference. Any more than this is time that a packet has waited. */
  #leastLagMs = Number.POSITIVE_INFINITY;
  /** Since when the numbers of sound packets show that the source has made pictures which have not come. */
  #owedMs: number | undefined;
  /** The window before, and the current one. */
  #counts = [newCount(), newCount()] as const;
  #windowMs = Number.NEGATIVE_INFINITY;

  /** The packets that no honest parent would have left out, unless the path is too slow even for sound. */
  get lossPercent(): number {
    return this.#percent('lost', 'received');
  }

  /** The packets of pictures that were left out before a key frame, as on a weak path. */
  get thinnedPercent(): number {
    if (this.arrivedMs - (this.#owedMs ?? this.arrivedMs) > NO_PICTURE_MS) return 100;
    return this.#percent('skipped', 'pictures');
  }

  /** The last step of the way carries too few of the pictures that the parent has. */
  get isWeak(): boolean {
    return this.thinnedPercent - this.parentLossPercent > THINNED_PERCENT_MAX;
  }

  get delayMs(): number {
    return Math.round(this.wayMs + (this.seq === 0 ? 0 : this.#lagMs - this.#leastLagMs));
  }

  /** False if the packet is not the newest of its lane. */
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
      this.#owedMs = undefined;
    } else if (seq - index > this.newest.picture) this.#owedMs ??= nowMs;
    [this.newest[lane], this.arrivedMs] = [index, nowMs];
    if (seq > this.seq) [this.seq, this.time, this.#lagMs] = [seq, time, nowMs - time];
    this.#leastLagMs = Math.min(this.#leastLagMs, this.#lagMs);
    return true;
  }

  /** A new parent is not to blame for what was lost before. */
  forgetLoss(): void {
    this.#counts = [newCount(), newCount()];
    this.#owedMs = undefined;
  }

  #percent(missed: 'lost' | 'skipped', got: 'received' | 'pictures'): number {
    const [before, now] = this.#counts;
    const part = before[missed] + now[missed];
    return Math.round((100 * part) / Math.max(1, part + before[got] + now[got]));
  }
}

const newCount = () => ({ received: 0, lost: 0, pictures: 0, skipped: 0 });
