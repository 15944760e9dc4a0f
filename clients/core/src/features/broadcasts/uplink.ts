// [CAST-7] Measures how many copies of a broadcast this device's uplink carries. One slow child may have a slow connection of its own,
// so only a time in which all children lag says something about the uplink.

import { UPLINK_KEPT_MS, UPLINK_WINDOW_MS } from './limits.ts';

/** Leaves room for catching up. */
const USED_SHARE = 0.9;

export class Uplink {
  /** All children have lagged during the last window. */
  isCongested = false;
  #window: { startMs: number; streamBytes: number; ackedBytes: number } | undefined;
  #limit: { readonly copies: number; readonly measuredMs: number } | undefined;

  /** Infinite while no limit is known. */
  copies(nowMs: number): number {
    const limit = this.#limit;
    const isKept = limit !== undefined && Math.abs(nowMs - limit.measuredMs) < UPLINK_KEPT_MS;
    return isKept ? limit.copies : Number.POSITIVE_INFINITY;
  }

  /** The stream has grown by these bytes. */
  onPacket(bytes: number): void {
    if (this.#window) this.#window.streamBytes += bytes;
  }

  onAcked(bytes: number): void {
    if (this.#window) this.#window.ackedBytes += bytes;
  }

  /** Without `mayShed` it sets no limit. */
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
      // Children that wait for a key frame leave the uplink idle for a while, so one child is always tried.
      this.#limit = { copies: Math.max(1, Math.min(copies, children - 1)), measuredMs: nowMs };
    }
  }
}
