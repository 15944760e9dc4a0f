// How loud the sound of a broadcast is, at its source and at a listener.

/** Even a quiet room is louder than this, but a file whose sound cannot be decoded is not. */
const SILENCE_PEAK = 1e-5;
/** A film may begin in silence, but seldom for longer. */
const LEAD_IN_MS = 6_000;
/** The meter shows this range below the loudest sound. */
const RANGE_DECIBELS = 60;

export class Loudness {
  #peak = 0;
  #silentMs = 0;
  #wasHeard = false;

  /** There has been nothing but silence since the beginning. */
  get isDead(): boolean {
    return !this.#wasHeard && this.#silentMs >= LEAD_IN_MS;
  }

  add(samples: Float32Array, durationMs: number): void {
    for (const sample of samples) this.#peak = Math.max(this.#peak, Math.abs(sample));
    this.#wasHeard ||= this.#peak > SILENCE_PEAK;
    this.#silentMs += durationMs;
  }

  /** The peak since the last call, from 0 to 1. */
  takeLevel(): number {
    const decibels = 20 * Math.log10(this.#peak);
    this.#peak = 0;
    return Math.max(0, Math.min(1, 1 + decibels / RANGE_DECIBELS));
  }
}
