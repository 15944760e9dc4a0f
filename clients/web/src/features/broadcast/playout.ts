// Decides when a listener plays each chunk: a fixed time after the fastest recent chunks would have arrived. So it follows a
// longer way or a drifting clock, and skips the old chunks with which a late listener begins.

/** Covers the pauses between packets and the jitter of some hops. */
export const PLAYOUT_MS = 250;
const WINDOW_MS = 2_000;

export class Playout {
  /** The least difference between arrival and timestamp, in the window before and in this one. */
  #leastMs: readonly [number, number] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  #windowMs = Number.NEGATIVE_INFINITY;

  onArrived(timestampUs: number, nowMs: number): void {
    let [before, current] = this.#leastMs;
    if (nowMs - this.#windowMs >= WINDOW_MS) {
      [before, current] = [current, Number.POSITIVE_INFINITY];
      this.#windowMs = nowMs;
    }
    this.#leastMs = [before, Math.min(current, nowMs - timestampUs / 1000)];
  }

  /** By the clock of `onArrived`. */
  dueMs(timestampUs: number): number {
    return timestampUs / 1000 + Math.min(...this.#leastMs) + PLAYOUT_MS;
  }
}
