// [CLI-19] Notices a device that announces records and then sends none. The device is asked again. It gets a strike only after a
// silence longer than a connection survives without answered pings, so a slow path causes no strike.

import type { VectorEntry } from '@rockpool/protocol';
import type { Clock } from '../../base/ports.ts';
import { SILENCE_CHECK_MS, SILENT_CHECKS_MAX } from '../limits.ts';
import { logIdOf } from '../logs/device-log.ts';

export interface SilenceWatchDeps {
  readonly clock: Pick<Clock, 'after'>;
  /** The logs of which the device has announced more than is here, with their lengths here. */
  missing(): ReadonlyMap<string, number>;
  /** Whether the device's answer, or the question for it, may be waiting on this device. */
  isBusyHere(): boolean;
  askAgain(entries: readonly VectorEntry[]): void;
  strike(): void;
}

export class SilenceWatch {
  readonly #deps: SilenceWatchDeps;
  /** What was missing at the last check, unless the device has sent records since. */
  #missing: ReadonlyMap<string, number> = new Map();
  #silentChecks = 0;
  #cancelCheck: (() => void) | undefined;

  constructor(deps: SilenceWatchDeps) {
    this.#deps = deps;
  }

  /** The device has announced records that are not here. */
  onAnnounced(): void {
    this.#cancelCheck ??= this.#deps.clock.after(SILENCE_CHECK_MS, () => this.#check());
  }

  /** Records of any log count, because a device with many to send takes them in turn. */
  onRecords(): void {
    this.#missing = new Map();
  }

  stop(): void {
    this.#cancelCheck?.();
  }

  #check(): void {
    const before = this.#missing;
    this.#missing = this.#deps.missing();
    this.#cancelCheck = undefined;
    if (this.#missing.size > 0) this.onAnnounced();
    const overdue = [...this.#missing].filter(([key, length]) => before.get(key) === length);
    if (overdue.length === 0) this.#silentChecks = 0;
    if (overdue.length === 0 || this.#deps.isBusyHere()) return;
    if (++this.#silentChecks >= SILENT_CHECKS_MAX) this.#deps.strike();
    this.#deps.askAgain(overdue.map(([key, length]) => [...logIdOf(key), length]));
  }
}
