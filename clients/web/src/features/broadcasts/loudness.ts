// Measures the loudness of a broadcast's audio, at its source and at a listener.

/** Audio below this peak counts as silence, as from a file whose audio cannot be decoded. A quiet room is louder. */
const SILENCE_PEAK = 1e-5;
/** Silence is reported only after this long, because a film may begin in silence, though seldom for longer. */
const LEAD_IN_MS = 6_000;
/** The level meter covers this many decibels below full scale. */
const RANGE_DECIBELS = 60;

export class Loudness {
  #peak = 0;
  #silentMs = 0;
  #wasHeard = false;

  /** True if the audio has been only silence since the beginning. */
  get isDead(): boolean {
    return !this.#wasHeard && this.#silentMs >= LEAD_IN_MS;
  }

  add(samples: Float32Array, durationMs: number): void {
    for (const sample of samples) this.#peak = Math.max(this.#peak, Math.abs(sample));
    this.#wasHeard ||= this.#peak > SILENCE_PEAK;
    this.#silentMs += durationMs;
  }

  /** Returns the peak level since the previous call, from 0 to 1. */
  takeLevel(): number {
    const decibels = 20 * Math.log10(this.#peak);
    this.#peak = 0;
    return Math.max(0, Math.min(1, 1 + decibels / RANGE_DECIBELS));
  }
}
