// Restarts ICE when the path of an open connection breaks, and gives up only if that fails.

import type { Clock } from '../../base/ports.ts';
import { DISCONNECTED_WAIT_MS, ICE_RESTART_WAIT_MS } from '../limits.ts';

export class PathRecovery {
  readonly #clock: Clock;
  readonly #restartIce: () => void;
  readonly #giveUp: () => void;
  #cancel: (() => void) | undefined;

  constructor(clock: Clock, restartIce: () => void, giveUp: () => void) {
    this.#clock = clock;
    this.#restartIce = restartIce;
    this.#giveUp = giveUp;
  }

  start(state: 'disconnected' | 'failed'): void {
    this.stop();
    const restart = () => {
      this.#restartIce();
      this.#cancel = this.#clock.after(ICE_RESTART_WAIT_MS, this.#giveUp);
    };
    if (state === 'failed') restart();
    else this.#cancel = this.#clock.after(DISCONNECTED_WAIT_MS, restart);
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }
}
