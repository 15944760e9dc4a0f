// Decides when the next parcel goes. Each leaves records that all members store, so a file that keeps changing must not send one each time.

import type { Folder } from '../folder.ts';
import { BUNDLES } from '../limits.ts';

export class BundlePace {
  readonly #folder: Folder;
  readonly #pauseMs: number;
  #sentMs: readonly number[] = [];
  #dueMs: number | undefined;

  constructor(folder: Folder, pauseMs: number) {
    this.#folder = folder;
    this.#pauseMs = pauseMs;
  }

  /** Whether something is due, and has not gone yet. */
  get isWaiting(): boolean {
    return this.#dueMs !== undefined;
  }

  /** If it is too early, the folder is woken at the right time. */
  isTime(): boolean {
    const { context, puller } = this.#folder;
    const [nowMs, [oldestMs = 0]] = [performance.now(), this.#sentMs];
    const isFrequent =
      this.#sentMs.length === BUNDLES.burst && nowMs - oldestMs < BUNDLES.burst * this.#pauseMs;
    this.#dueMs ??= nowMs + (isFrequent ? this.#pauseMs : context.timing.bundleMs);
    if (nowMs < this.#dueMs) context.wake(this.#dueMs - nowMs);
    // The content of other devices' batches may still be on its way.
    return nowMs >= this.#dueMs && !puller.isBusy;
  }

  /** Ends the present pause. */
  hurry(): void {
    if (this.#dueMs === undefined || this.#dueMs <= performance.now()) return;
    this.#dueMs = 0;
    this.#folder.context.wake();
  }

  onNothingDue(): void {
    this.#dueMs = undefined;
  }

  /** Full parcels are no sign of a file that keeps changing. */
  onSending(isFull: boolean): void {
    if (!isFull) this.#sentMs = [...this.#sentMs, performance.now()].slice(-BUNDLES.burst);
    this.#dueMs = undefined;
  }
}
