// Decides when a listener plays each chunk: some time after the fastest recent chunks would have arrived. So it follows a
// longer way or a drifting clock, and skips the old chunks with which a late listener begins.

/** Covers the pauses between packets and the jitter of some hops. */
export const PLAYOUT_MS = 250;
/** Sound that comes too late is lost, so the wait grows up to this on an unsteady path. */
export const PLAYOUT_MAX_MS = 1_000;
/** The wait shrinks again when no sound has needed the longer wait for this long. */
const STEADY_MS = 20_000;
/** The time for decoding a chunk before it is played. */
const MARGIN_MS = 50;
const WINDOW_MS = 2_000;

export class Playout {
  /** The least difference between arrival and timestamp, in the window before and in this one. */
  #leastMs: readonly [number, number] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  #windowMs = Number.NEGATIVE_INFINITY;
  /** The greatest difference between arrival and timestamp among late sound chunks, and when sound was last late. */
  #late: { readonly differenceMs: number; readonly atMs: number } | undefined;

  /** How long the fastest chunks wait. */
  get waitMs(): number {
    if (this.#late === undefined) return PLAYOUT_MS;
    const neededMs = this.#late.differenceMs - Math.min(...this.#leastMs);
    return Math.max(PLAYOUT_MS, Math.min(PLAYOUT_MAX_MS, neededMs));
  }

  /** Only late sound lengthens the wait. A late picture is not lost, but just shown late. */
  onArrived(timestampUs: number, nowMs: number, isSound = false): void {
    let [before, current] = this.#leastMs;
    if (nowMs - this.#windowMs >= WINDOW_MS) {
      [before, current] = [current, Number.POSITIVE_INFINITY];
      this.#windowMs = nowMs;
    }
    const differenceMs = nowMs - timestampUs / 1000;
    this.#leastMs = [before, Math.min(current, differenceMs)];
    if (this.#late && nowMs - this.#late.atMs >= STEADY_MS) this.#late = undefined;
    const neededMs = differenceMs + MARGIN_MS;
    if (!isSound || neededMs <= Math.min(...this.#leastMs) + PLAYOUT_MS) return;
    const greatestMs = Math.max(neededMs, this.#late?.differenceMs ?? neededMs);
    this.#late = { differenceMs: greatestMs, atMs: nowMs };
  }

  /** Returns when a chunk is due, on the clock that `onArrived` was given. */
  dueMs(timestampUs: number): number {
    return timestampUs / 1000 + Math.min(...this.#leastMs) + this.waitMs;
  }
}
