// Measures how much of a broadcast a listener's page has actually played in the last few seconds, as opposed to
// received.

const WINDOW_MS = 5_000;

export class PlayedMeter {
  #sounds: { readonly fromMs: number; readonly toMs: number }[] = [];
  #pictures: { readonly ms: number; readonly isShown: boolean }[] = [];
  /** When the audio began. Silence before this time does not count as a gap. */
  #beganMs = Number.POSITIVE_INFINITY;

  /** `fromMs` may be in the future, because audio is scheduled ahead. */
  onSound(fromMs: number, durationMs: number): void {
    this.#beganMs = Math.min(this.#beganMs, fromMs);
    this.#sounds.push({ fromMs, toMs: fromMs + durationMs });
  }

  onPicture(isShown: boolean, ms: number): void {
    this.#pictures.push({ ms, isShown });
  }

  /** Restarts the measurement of the audio, because silence while the source sends nothing is not a gap. */
  onPause(): void {
    this.#sounds = [];
    this.#beganMs = Number.POSITIVE_INFINITY;
  }

  /** This method must be called every second while packets arrive. */
  read(nowMs: number): { readonly soundPercent: number; readonly picturePercent: number } {
    this.#beganMs = Math.min(this.#beganMs, nowMs + WINDOW_MS);
    const sinceMs = Math.max(this.#beganMs, nowMs - WINDOW_MS);
    this.#sounds = this.#sounds.filter(({ toMs }) => toMs > sinceMs);
    this.#pictures = this.#pictures.filter(({ ms }) => ms > nowMs - WINDOW_MS);
    const playedMs = this.#sounds
      .map(({ fromMs, toMs }) => Math.max(0, Math.min(toMs, nowMs) - Math.max(fromMs, sinceMs)))
      .reduce((sum, ms) => sum + ms, 0);
    const shown = this.#pictures.filter(({ isShown }) => isShown);
    return {
      soundPercent: percent(playedMs, nowMs - sinceMs),
      picturePercent: percent(shown.length, this.#pictures.length),
    };
  }
}

const percent = (part: number, whole: number) =>
  whole > 0 ? Math.min(100, Math.round((100 * part) / whole)) : 100;
