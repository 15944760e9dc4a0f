// Tracks the open `wait` requests. Each request occupies a connection, so their number is limited.

import { Refusal } from './refusal.ts';

const WAITS_MAX = 50_000;
/** This limit equals a node's limit on sockets from one address. */
const WAITS_PER_ADDRESS_MAX = 500;

export class Waits {
  readonly #all = new Set<() => void>();
  readonly #byPool = new Map<string, Set<() => void>>();
  readonly #byAddress = new Map<string, number>();
  #isClosed = false;

  get size(): number {
    return this.#all.size;
  }

  /** Resolves when one of the pools is woken, when `waitMs` has passed, or when `gone` aborts. */
  async until(
    pools: readonly string[],
    address: string,
    waitMs: number,
    gone: AbortSignal,
  ): Promise<void> {
    if (this.#isClosed || gone.aborted) return;
    const open = this.#byAddress.get(address) ?? 0;
    if (open >= WAITS_PER_ADDRESS_MAX || this.size >= WAITS_MAX)
      throw new Refusal('tooMany', waitMs);
    const { promise, resolve } = Promise.withResolvers<void>();
    const end = () => resolve();
    const timer = setTimeout(end, waitMs);
    gone.addEventListener('abort', end);
    this.#all.add(end);
    this.#byAddress.set(address, open + 1);
    for (const pool of pools)
      this.#byPool.set(pool, (this.#byPool.get(pool) ?? new Set()).add(end));
    await promise;
    clearTimeout(timer);
    this.#all.delete(end);
    const remaining = (this.#byAddress.get(address) ?? 1) - 1;
    if (remaining > 0) this.#byAddress.set(address, remaining);
    else this.#byAddress.delete(address);
    for (const pool of pools) {
      const waiting = this.#byPool.get(pool);
      waiting?.delete(end);
      if (waiting?.size === 0) this.#byPool.delete(pool);
    }
  }

  /** Without a pool, all waiting requests are woken. */
  wake(pool?: string): void {
    for (const end of (pool === undefined ? this.#all : this.#byPool.get(pool)) ?? []) end();
  }

  close(): void {
    this.#isClosed = true;
    this.wake();
  }
}
