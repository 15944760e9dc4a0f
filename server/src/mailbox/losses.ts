// [STBY-6] Tracks the rows that a mailbox has lost through damage, until a standby has sent its copies of them.

import type { Replica } from './standby/replica.ts';

/**
 * A loss is reported only for this long, because the mailbox cannot tell when a device has uploaded the lost item
 * again: the new upload gets a different row key.
 */
const REPORT_LOSS_FOR_MS = 24 * 3600_000;
const CHECKED_AT_ONCE = 256;
/** This key stands for lost rows whose keys are unknown. */
const UNKNOWN_KEY = Buffer.from('?');

export class Losses {
  /** Maps the key of each lost row, in hex, to the time of the loss. */
  readonly #sinceMs = new Map<string, number>();

  get count(): number {
    return this.#sinceMs.size;
  }

  add(keys: readonly Buffer[] | undefined, nowMs: number): void {
    for (const key of keys ?? [UNKNOWN_KEY]) this.#sinceMs.set(key.toString('hex'), nowMs);
  }

  readonly has = (key: Buffer): boolean =>
    [key, UNKNOWN_KEY].some((it) => this.#sinceMs.has(it.toString('hex')));

  clear(): void {
    this.#sinceMs.clear();
  }

  /**
   * Checks one batch of losses, and forgets the rows that are back or were lost long ago. The next call checks the next
   * batch.
   */
  async review(replica: Replica, nowMs: number): Promise<void> {
    const some = this.#sinceMs.entries().take(CHECKED_AT_ONCE).toArray();
    if (some.length === 0) return;
    for (const [key, sinceMs] of some) {
      this.#sinceMs.delete(key);
      if (nowMs - sinceMs < REPORT_LOSS_FOR_MS) this.#sinceMs.set(key, sinceMs);
    }
    for (const { key } of await replica.rowsOf(some.map(([key]) => Buffer.from(key, 'hex'))))
      this.#sinceMs.delete(Buffer.from(key).toString('hex'));
  }
}
