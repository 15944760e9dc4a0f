// What a listener knows of the packets that it has received: the newest one, their loss and their delay.

import type { Packet } from '@rockpool/protocol/live';
import { LOSS_WINDOW_MS } from './limits.ts';

export class Reception {
  seq = 0;
  time = 0;
  /** When the newest packet arrived. */
  arrivedMs = Number.NEGATIVE_INFINITY;
  /** The number of connections from the source to this device. */
  depth = 0;
  /** Half the round trips of those connections. */
  wayMs = 0;
  /**
   * The least difference between this device's clock and a packet's time. Any more than this is time that a packet has waited.
   */
  #leastLagMs = Number.POSITIVE_INFINITY;
  /** The window before, and the current one. */
  #counts = [newCount(), newCount()] as const;
  #windowMs = Number.NEGATIVE_INFINITY;

  get lossPercent(): number {
    const [before, now] = this.#counts;
    const lost = before.lost + now.lost;
    return Math.round((100 * lost) / Math.max(1, lost + before.received + now.received));
  }

  get delayMs(): number {
    const waitedMs = this.seq === 0 ? 0 : this.arrivedMs - this.time - this.#leastLagMs;
    return Math.round(this.wayMs + waitedMs);
  }

  add({ seq, time }: Packet, nowMs: number): void {
    if (Math.abs(nowMs - this.#windowMs) >= LOSS_WINDOW_MS / 2) {
      this.#counts = [this.#counts[1], newCount()];
      this.#windowMs = nowMs;
    }
    this.#counts[1].received++;
    if (this.seq > 0) this.#counts[1].lost += seq - this.seq - 1;
    this.#leastLagMs = Math.min(this.#leastLagMs, nowMs - time);
    [this.seq, this.time, this.arrivedMs] = [seq, time, nowMs];
  }

  /** A new parent is not to blame for what was lost before. */
  forgetLoss(): void {
    this.#counts = [newCount(), newCount()];
  }
}

const newCount = () => ({ received: 0, lost: 0 });
