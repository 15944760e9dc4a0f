// Measures transfer speed for display. The speed is smoothed over a few seconds, and is zero when nothing is
// transferred.

const SMOOTHING = 0.25;
/** After this many empty samples in a row, the speed is zero. */
const IDLE_SAMPLES_MAX = 3;

export class Speed {
  bytesPerSecond = 0;
  #lastMs: number;
  #bytes = 0;
  #idleSamples = 0;

  constructor(nowMs: number) {
    this.#lastMs = nowMs;
  }

  /** Returns whether bytes were transferred recently. */
  get active(): boolean {
    return this.#bytes > 0 || this.bytesPerSecond > 0;
  }

  add(bytes: number): void {
    this.#bytes += bytes;
  }

  /** Updates the average with the bytes since the last call. */
  sample(nowMs: number): void {
    const passedMs = nowMs - this.#lastMs;
    if (passedMs <= 0) return;
    const current = (this.#bytes * 1000) / passedMs;
    this.bytesPerSecond =
      this.bytesPerSecond === 0
        ? current
        : this.bytesPerSecond + SMOOTHING * (current - this.bytesPerSecond);
    this.#idleSamples = this.#bytes === 0 ? this.#idleSamples + 1 : 0;
    if (this.#idleSamples >= IDLE_SAMPLES_MAX) this.bytesPerSecond = 0;
    this.#lastMs = nowMs;
    this.#bytes = 0;
  }

  secondsLeft(bytesMissing: number): number | undefined {
    return this.bytesPerSecond > 0 ? Math.ceil(bytesMissing / this.bytesPerSecond) : undefined;
  }
}
