// Limits the memory used by requests and answers, which a slow device can keep in memory for minutes.

import { Refusal } from './refusal.ts';

const BYTES_MAX = 256 * 1024 * 1024;
const BYTES_PER_ACCOUNT_MAX = 48 * 1024 * 1024;
/** Requests up to this size pass even when the total budget is used up, so that messages still flow beside large files. */
const SMALL_BYTES_MAX = 64 * 1024;
const RETRY_AFTER_MS = 1000;

export class MemoryBudget {
  #bytes = 0;
  readonly #byAccount = new Map<string, number>();

  /** Returns a function that releases the reserved bytes, or throws a Refusal. */
  reserve(account: string, bytes: number): () => void {
    const isOver = bytes > SMALL_BYTES_MAX && this.#bytes + bytes > BYTES_MAX;
    if (isOver || (this.#byAccount.get(account) ?? 0) + bytes > BYTES_PER_ACCOUNT_MAX)
      throw new Refusal('tooMany', RETRY_AFTER_MS);
    this.#add(account, bytes);
    return () => this.#add(account, -bytes);
  }

  #add(account: string, bytes: number): void {
    const own = (this.#byAccount.get(account) ?? 0) + bytes;
    this.#bytes += bytes;
    if (own > 0) this.#byAccount.set(account, own);
    else this.#byAccount.delete(account);
  }
}
