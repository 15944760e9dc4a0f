// [CAST-7] Measures how many copies of a broadcast this device's uplink can carry. One slow child may just have a slow
// connection of its own, so only periods in which all children lag are measured.

import { UPLINK_KEPT_MS, UPLINK_WINDOW_MS } from './limits.ts';

/** Only this share of the measured uplink is used, so that children can catch up. */
const USED_SHARE = 0.9;

export class Uplink {
  /** The flag is true if all children lagged throughout the last window. */
  isCongested = false;
  #window: { startMs: number; streamBytes: number; ackedBytes: number } | undefined;
  #limit: { readonly copies: number; readonly measuredMs: number } | undefined;

  /** Returns how many copies the uplink can carry, or infinity while no limit is known. */
  copies(nowMs: number): number {
    const limit = this.#limit;
    const isKept = limit !== undefined && Math.abs(nowMs - limit.measuredMs) < UPLINK_KEPT_MS;
    return isKept ? limit.copies : Number.POSITIVE_INFINITY;
  }

  /** Called with the size of each new packet of the broadcast. */
  onPacket(bytes: number): void {
    if (this.#window) this.#window.streamBytes += bytes;
  }

  onAcked(bytes: number): void {
    if (this.#window) this.#window.ackedBytes += bytes;
  }

  /** If `mayShed` is false, congestion is detected but the number of children is not limited. */
  check(nowMs: number, children: number, isEachLagging: boolean, mayShed: boolean): void {
    const window = this.#window;
    if (children === 0 || !isEachLagging) {
      this.#window = undefined;
      this.isCongested = false;
    } else if (window === undefined || Math.abs(nowMs - window.startMs) >= UPLINK_WINDOW_MS) {
      this.#window = { startMs: nowMs, streamBytes: 0, ackedBytes: 0 };
      this.isCongested = window !== undefined;
      if (window === undefined || !mayShed || children < 2 || window.ackedBytes === 0) return;
      const copies = Math.floor((USED_SHARE * window.ackedBytes) / Math.max(1, window.streamBytes));
      // At least one child is kept, because the measurement can be too low: the uplink is idle while children wait for
      // a key frame.
      this.#limit = { copies: Math.max(1, Math.min(copies, children - 1)), measuredMs: nowMs };
    }
  }
}
