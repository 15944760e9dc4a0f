// Decides when the next bundle is sent. Each bundle adds records that all members store, so a file that keeps changing
// must not cause a bundle for every change.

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

  /** Returns true if changes are waiting for their bundle to be sent. */
  get isWaiting(): boolean {
    return this.#dueMs !== undefined;
  }

  /** Returns true if the next bundle may be sent. If the pause has not ended yet, the folder is woken when the pause ends. */
  isTime(): boolean {
    const { context, puller } = this.#folder;
    const [nowMs, [oldestMs = 0]] = [performance.now(), this.#sentMs];
    const isFrequent =
      this.#sentMs.length === BUNDLES.burst && nowMs - oldestMs < BUNDLES.burst * this.#pauseMs;
    this.#dueMs ??= nowMs + (isFrequent ? this.#pauseMs : context.timing.bundleMs);
    if (nowMs < this.#dueMs) context.wake(this.#dueMs - nowMs);
    // No bundle is sent while the puller is busy, because the content of other devices' batches may still be
    // downloading.
    return nowMs >= this.#dueMs && !puller.isBusy;
  }

  /** Ends the current pause. */
  hurry(): void {
    if (this.#dueMs === undefined || this.#dueMs <= performance.now()) return;
    this.#dueMs = 0;
    this.#folder.context.wake();
  }

  onNothingDue(): void {
    this.#dueMs = undefined;
  }

  /**
   * Records that a bundle is being sent. Full bundles do not count towards the pause, because they are no sign of a
   * file that keeps changing.
   */
  onSending(isFull: boolean): void {
    if (!isFull) this.#sentMs = [...this.#sentMs, performance.now()].slice(-BUNDLES.burst);
    this.#dueMs = undefined;
  }
}
