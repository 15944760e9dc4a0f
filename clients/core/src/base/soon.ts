// Combines many requests for the same work into one delayed run.

import type { Clock } from './ports.ts';

/** The first request starts the delay, and the work then runs once for all requests made meanwhile. */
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
