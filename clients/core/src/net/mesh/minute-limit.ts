// Limits how often each device may do something per minute.

import type { Clock } from '../../base/ports.ts';

const MINUTE_MS = 60_000;

export class MinuteLimit {
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #max: number;
  readonly #counts = new Map<string, number>();
  #minute = 0;

  constructor(clock: Pick<Clock, 'nowMs'>, max: number) {
    this.#clock = clock;
    this.#max = max;
  }

  /** Counts one action of the device. Returns false once the device has exceeded the limit for the current minute. */
  allows(device: string): boolean {
    const count = this.#countOf(device) + 1;
    this.#counts.set(device, count);
    return count <= this.#max;
  }

  isUsedUp(device: string): boolean {
    return this.#countOf(device) >= this.#max;
  }

  #countOf(device: string): number {
    const minute = Math.floor(this.#clock.nowMs() / MINUTE_MS);
    if (minute !== this.#minute) this.#counts.clear();
    this.#minute = minute;
    return this.#counts.get(device) ?? 0;
  }
}
