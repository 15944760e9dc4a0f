// Limits how much of one author's text this device stores, so that nobody can fill the disks of the others.

import { BODY_BYTES_PER_DAY_MAX, BODY_DAYS_MAX } from '../limits.ts';

const DAY_MS = 24 * 3600 * 1000;

export class BodyBudget {
  readonly #used = new Map<string, number>();

  /**
   * Returns true if a body fits into its author's budget for the record's day, and then charges the body's size to that
   * budget.
   */
  consume(author: string, ms: number, bytes: number): boolean {
    const day = `${author}/${Math.floor(ms / DAY_MS)}`;
    const used = (this.#used.get(day) ?? 0) + bytes;
    if (used > BODY_BYTES_PER_DAY_MAX) return false;
    if (!this.#used.has(day) && this.#used.size >= BODY_DAYS_MAX) {
      this.#used.delete(this.#used.keys().next().value ?? '');
    }
    this.#used.set(day, used);
    return true;
  }
}
