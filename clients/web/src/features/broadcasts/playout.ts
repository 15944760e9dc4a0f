// Decides when a listener plays each chunk: some time after the fastest recent chunks would have arrived. Each change of that
// time is heard as a pause or a jump, so it begins long enough for the path, and changes rarely.

/** Covers the pauses between packets and the jitter of some hops. */
export const PLAYOUT_MS = 250;
/** The wait grows up to this on an unsteady path. Sound that is later still is lost. */
export const PLAYOUT_MAX_MS = 3_000;
/** A film begins with this wait, which may double. */
export const FILM_PLAYOUT_MS = 3_000;
/** Losses that follow each other hold up the sound for up to so many round trips, as the bench `live` shows. */
const ROUND_TRIPS = 12;
/** The wait shrinks again when no sound has needed the longer wait for this long. */
const STEADY_MS = 60_000;
/** The time for decoding a chunk before it is played. */
const MARGIN_MS = 50;
/** The wait grows by this much more than it must, because the next late chunk is often later. */
const HEADROOM_MS = 100;
const WINDOW_MS = 2_000;

export class Playout {
  readonly #maxMs: number;
  #usualMs: number;
  /** The least difference between arrival and timestamp, in the window before and in this one. */
  #leastMs: readonly [number, number] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  #windowMs = Number.NEGATIVE_INFINITY;
  /** The difference between the time at which a chunk is due and its timestamp. */
  #offsetMs = 0;
  #settledMs: number | undefined;
  /** The greatest offset that late sound has needed, and when sound was last late. */
  #late: { readonly offsetMs: number; readonly atMs: number } | undefined;

  constructor(isFilm = false) {
    this.#usualMs = isFilm ? FILM_PLAYOUT_MS : PLAYOUT_MS;
    this.#maxMs = isFilm ? 2 * FILM_PLAYOUT_MS : PLAYOUT_MAX_MS;
  }

  /** How long the fastest chunks wait. */
  get waitMs(): number {
    if (this.#settledMs === undefined) return this.#usualMs;
    return this.#offsetMs - Math.min(...this.#leastMs);
  }

  /** Counts only before the first chunk. */
  expect(roundTripMs: number): void {
    if (this.#settledMs !== undefined) return;
    const neededMs = Math.min(PLAYOUT_MS + ROUND_TRIPS * roundTripMs, PLAYOUT_MAX_MS);
    this.#usualMs = Math.max(this.#usualMs, neededMs);
  }

  /** A listener may begin with old chunks. Until the new ones are here, `dueMs` is too late, and nothing should be played. */
  isSettled(nowMs: number): boolean {
    return nowMs >= (this.#settledMs ?? Number.POSITIVE_INFINITY);
  }

  /** Only late sound lengthens the wait. A late picture is not lost, but just shown late. */
  onArrived(timestampUs: number, nowMs: number, isSound = false): void {
    const differenceMs = nowMs - timestampUs / 1000;
    const leastMs = this.#least(differenceMs, nowMs);
    const usualMs = leastMs + this.#usualMs;
    this.#settledMs ??= nowMs + this.#usualMs / 2;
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

  #least(differenceMs: number, nowMs: number): number {
    let [before, current] = this.#leastMs;
    if (nowMs - this.#windowMs >= WINDOW_MS) {
      [before, current] = [current, Number.POSITIVE_INFINITY];
      this.#windowMs = nowMs;
    }
    this.#leastMs = [before, Math.min(current, differenceMs)];
    return Math.min(...this.#leastMs);
  }
}
