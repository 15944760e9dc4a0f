// [STBY-6] The rows that a mailbox has lost by damage, until a standby has handed them over.

import type { Replica } from './standby/replica.ts';

/** Devices upload an item again under a new key, so nothing tells when its loss is made good. */
const REPORTED_MS = 24 * 3600_000;
const CHECKED_AT_ONCE = 256;
/** It stands for rows whose keys were lost with them. */
const UNKNOWN_KEY = Buffer.from('?');

export class Losses {
  /** When each was lost, by its key in hex. */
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

  /** Forgets some of those that are back or old, and takes the next ones at the next call. */
  async review(replica: Replica, nowMs: number): Promise<void> {
    const some = this.#sinceMs.entries().take(CHECKED_AT_ONCE).toArray();
    if (some.length === 0) return;
    for (const [key, sinceMs] of some) {
      this.#sinceMs.delete(key);
      if (nowMs - sinceMs < REPORTED_MS) this.#sinceMs.set(key, sinceMs);
    }
    for (const { key } of await replica.rowsOf(some.map(([key]) => Buffer.from(key, 'hex'))))
      this.#sinceMs.delete(Buffer.from(key).toString('hex'));
  }
}
