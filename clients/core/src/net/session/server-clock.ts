// Estimates the servers' time from the time in each hello frame. When this device's clock jumps, because it was set or
// the device slept, the time is fetched from a node again.

import type { ServerHello } from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { openNodeConnection } from './open-node-connection.ts';

/**
 * A clock that is off by more than this amount is reported to the user. Other devices refuse signals whose time is
 * off by more than ten minutes.
 */
const CLOCK_ERROR_MAX_MS = 5 * 60_000;
const CHECK_MS = 10_000;
/** A timer that is off by more than this shows a clock jump. Browsers delay background timers by up to a minute. */
const CLOCK_JUMP_MIN_MS = 90_000;

export class ServerClock {
  readonly #platform: Pick<Platform, 'clock' | 'sockets'>;
  readonly #onServerTime: () => void;
  #offsetMs = 0;
  #isKnown = false;
  #cancelCheck: () => void = () => {};

  /** `onServerTime` is called when the servers' time is first known, and again after this device's clock was set. */
  constructor(platform: Pick<Platform, 'clock' | 'sockets'>, onServerTime: () => void) {
    this.#platform = platform;
    this.#onServerTime = onServerTime;
  }

  nowMs(): number {
    return this.#platform.clock.nowMs() + this.#offsetMs;
  }

  /** Returns how far this device's clock is ahead (negative if behind), or 0 if the clock is within the tolerance. */
  get aheadMs(): number {
    return Math.abs(this.#offsetMs) > CLOCK_ERROR_MAX_MS ? -this.#offsetMs : 0;
  }

  get isRight(): boolean {
    return this.#isKnown && this.aheadMs === 0;
  }

  readHello({ time }: ServerHello): void {
    const offsetMs = time - this.#platform.clock.nowMs();
    const isNew = !this.#isKnown || Math.abs(offsetMs - this.#offsetMs) > CLOCK_ERROR_MAX_MS;
    this.#offsetMs = offsetMs;
    this.#isKnown = true;
    if (isNew) this.#onServerTime();
  }

  start(): void {
    const { clock } = this.#platform;
    const dueMs = clock.nowMs() + CHECK_MS;
    this.#cancelCheck = clock.after(CHECK_MS, () => {
      const jumped = Math.abs(clock.nowMs() - dueMs) > CLOCK_JUMP_MIN_MS;
      this.start();
      if (jumped) void this.#readTime();
    });
  }

  stop(): void {
    this.#cancelCheck();
  }

  async #readTime(): Promise<void> {
    const connection = await openNodeConnection(this.#platform);
    if (connection?.hello !== undefined) this.readHello(connection.hello);
    connection?.close();
  }
}
