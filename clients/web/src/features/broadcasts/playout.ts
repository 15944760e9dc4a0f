// The timing of a broadcast's jitter buffer. A chunk is due at its timestamp, plus the shortest recent transit time,
// plus a playout delay. Every change of that delay is heard as a pause or a jump, so it starts long enough for the
// connection, and changes rarely.

/** The default delay covers the pauses between packets and the jitter of a few hops. */
export const PLAYOUT_MS = 250;
/** On an unsteady connection the delay grows up to this limit. Audio that arrives even later is lost. */
export const PLAYOUT_MAX_MS = 3_000;
/** The initial delay for a film, where steady playback matters more than a short delay. It may grow to double. */
export const FILM_PLAYOUT_MS = 3_000;
/** Consecutive packet losses delay the audio by up to this many round trips, as the `live` benchmark shows. */
const ROUND_TRIPS = 12;
/** An increased delay shrinks again once no audio has arrived late for this long. */
const STEADY_MS = 60_000;
/** The time that is reserved for decoding a chunk before it is played. */
const MARGIN_MS = 50;
/** The delay grows by this much more than necessary, because the next late chunk is often even later. */
const HEADROOM_MS = 100;
const WINDOW_MS = 2_000;

export class Playout {
  readonly #maxMs: number;
  #baseDelayMs: number;
  /** The shortest transit time (arrival time minus timestamp) in the previous and the current `WINDOW_MS`. */
  #minTransitMs: readonly [number, number] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  #windowStartMs = Number.NEGATIVE_INFINITY;
  /** The difference between the time at which a chunk is due and its timestamp. */
  #offsetMs = 0;
  #settledMs: number | undefined;
  /** The `#offsetMs` that would have been enough for all recent late audio, and when audio was last late. */
  #late: { readonly offsetMs: number; readonly atMs: number } | undefined;

  constructor(isFilm = false) {
    this.#baseDelayMs = isFilm ? FILM_PLAYOUT_MS : PLAYOUT_MS;
    this.#maxMs = isFilm ? 2 * FILM_PLAYOUT_MS : PLAYOUT_MAX_MS;
  }

  /** How long the fastest chunks wait between their arrival and being played. */
  get waitMs(): number {
    if (this.#settledMs === undefined) return this.#baseDelayMs;
    return this.#offsetMs - Math.min(...this.#minTransitMs);
  }

  /** Adapts the initial delay to the round-trip time. Calls after the first chunk have no effect. */
  expect(roundTripMs: number): void {
    if (this.#settledMs !== undefined) return;
    const neededMs = Math.min(PLAYOUT_MS + ROUND_TRIPS * roundTripMs, PLAYOUT_MAX_MS);
    this.#baseDelayMs = Math.max(this.#baseDelayMs, neededMs);
  }

  /**
   * Returns whether playback may begin. A new listener may first receive a backlog of old chunks, which look like a
   * long transit time. Until current chunks have arrived, `dueMs` would return times that are too late.
   */
  isSettled(nowMs: number): boolean {
    return nowMs >= (this.#settledMs ?? Number.POSITIVE_INFINITY);
  }

  /** Only late audio increases the delay, because a late video frame is not lost but just shown late. */
  onArrived(timestampUs: number, nowMs: number, isSound = false): void {
    const differenceMs = nowMs - timestampUs / 1000;
    const leastMs = this.#updateMinTransit(differenceMs, nowMs);
    const usualMs = leastMs + this.#baseDelayMs;
    this.#settledMs ??= nowMs + this.#baseDelayMs / 2;
    if (!this.isSettled(nowMs)) {
      this.#offsetMs = usualMs;
      return;
    }
    const neededMs = (isSound ? differenceMs : leastMs) + MARGIN_MS;
    if (this.#late && nowMs - this.#late.atMs >= STEADY_MS) this.#late = undefined;
    if (neededMs > usualMs) {
      const offsetMs = Math.max(neededMs + HEADROOM_MS, this.#late?.offsetMs ?? neededMs);
      this.#late = { offsetMs, atMs: nowMs };
    }
    const lateMs = Math.min(this.#late?.offsetMs ?? usualMs, leastMs + this.#maxMs);
    const wantedMs = Math.max(usualMs, lateMs);
    if (neededMs > this.#offsetMs || this.#offsetMs > wantedMs + PLAYOUT_MS)
      this.#offsetMs = wantedMs;
  }

  /** Returns when a chunk is due, on the clock that `onArrived` was given. */
  dueMs(timestampUs: number): number {
    return timestampUs / 1000 + this.#offsetMs;
  }

  #updateMinTransit(differenceMs: number, nowMs: number): number {
    let [before, current] = this.#minTransitMs;
    if (nowMs - this.#windowStartMs >= WINDOW_MS) {
      [before, current] = [current, Number.POSITIVE_INFINITY];
      this.#windowStartMs = nowMs;
    }
    this.#minTransitMs = [before, Math.min(current, differenceMs)];
    return Math.min(...this.#minTransitMs);
  }
}
