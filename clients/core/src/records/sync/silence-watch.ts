// [CLI-19] Detects a peer that announces records and then sends none, and asks it again. A long silence is a strike
// against the peer's score. That takes longer than the ping timeout, so a slow connection causes no strike.

import type { VectorEntry } from '@rockpool/protocol';
import type { Clock } from '../../base/ports.ts';
import { SILENCE_CHECK_MS, SILENT_CHECKS_MAX } from '../limits.ts';
import { logIdOf } from '../logs/device-log.ts';

export interface SilenceWatchDeps {
  readonly clock: Pick<Clock, 'after'>;
  /** Returns the logs of which the peer has announced more records than this device has, with their local lengths. */
  missing(): ReadonlyMap<string, number>;
  /** Returns true if the peer's answer, or the request for it, may still be queued on this device. */
  isBusyHere(): boolean;
  askAgain(entries: readonly VectorEntry[]): void;
  strike(): void;
}

export class SilenceWatch {
  readonly #deps: SilenceWatchDeps;
  /** The logs that were incomplete at the last check. The map is cleared when the peer sends records. */
  #missing: ReadonlyMap<string, number> = new Map();
  #silentChecks = 0;
  #cancelCheck: (() => void) | undefined;

  constructor(deps: SilenceWatchDeps) {
    this.#deps = deps;
  }

  /** Must be called when the peer has announced records that this device lacks. */
  onAnnounced(): void {
    this.#cancelCheck ??= this.#deps.clock.after(SILENCE_CHECK_MS, () => this.#check());
  }

  /** Records of any log end the silence, because a peer with many logs to send rotates through them. */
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
