import type { Clock } from './ports.ts';

/** Work that many events ask for, and that is done once for all of them after a delay. */
export class Soon {
  readonly #clock: Clock;
  readonly #delayMs: number;
  readonly #run: () => void;
  #isRequested = false;

  constructor(clock: Clock, delayMs: number, run: () => void) {
    this.#clock = clock;
    this.#delayMs = delayMs;
    this.#run = run;
  }

  readonly request = (): void => {
    if (this.#isRequested) return;
    this.#isRequested = true;
    this.#clock.after(this.#delayMs, () => {
      this.#isRequested = false;
      this.#run();
    });
  };
}
