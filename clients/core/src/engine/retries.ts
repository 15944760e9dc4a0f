// Retries background requests that nothing else would repeat, such as chain reads and the watch list. After a transient
// refusal, a request is repeated with backoff until it succeeds.

import { backoffMs } from '@rockpool/async/backoff';
import type { ErrorCode } from '@rockpool/protocol';
import type { Clock, Random } from '../base/ports.ts';
import type { Refreshed } from '../identity/chains/chains.ts';
import { isTransient } from '../net/session/next-try.ts';
import type { Refused } from '../net/session/node-request.ts';
import {
  LAGGING_NODE_TRIES_MAX,
  RETRIES_WAITING_MAX,
  RETRY_AFTER_MAX_MS,
  RETRY_FIRST_MS,
  RETRY_MAX_MS,
} from './limits.ts';

/** A node applies its Raft groups independently, so it may list a pool or user and yet refuse to serve that chain. */
const LAGGING_NODE_CODES: readonly ErrorCode[] = ['CHAIN_UNKNOWN', 'CHAIN_STALE'];

/** The outcome of one attempt is undefined if nothing remains to be done. */
export type AttemptResult = Refreshed | Refused | undefined;

export interface RetriesDeps {
  readonly clock: Clock;
  readonly random: Random;
  isOnline(): boolean;
  /** Runs work that nobody awaits. */
  background(work: Promise<unknown>): void;
}

export class Retries {
  readonly #deps: RetriesDeps;
  /** The map's keys are the names of the waiting work, and each value cancels that work's timer. */
  readonly #waiting = new Map<string, () => void>();
  #generation = 0;

  constructor(deps: RetriesDeps) {
    this.#deps = deps;
  }

  /** Resolves after the first attempt. Replaces waiting work of the same name. */
  async run(name: string, work: () => Promise<AttemptResult>, tries = 0): Promise<void> {
    const { random, isOnline } = this.#deps;
    const generation = this.#generation;
    this.#cancel(name);
    const tried = tries === 0 || isOnline() ? await work() : 'offline';
    if (generation !== this.#generation || !isWorthRetry(tried, tries)) return;
    this.#cancel(name);
    if (this.#waiting.size >= RETRIES_WAITING_MAX) return;
    const askedMs = (typeof tried === 'object' && (tried as Refused).retryAfterMs) || 0;
    const waitMs =
      Math.min(askedMs, RETRY_AFTER_MAX_MS) +
      backoffMs({ firstMs: RETRY_FIRST_MS, maxMs: RETRY_MAX_MS }, tries, random);
    this.runLater(name, work, waitMs, tries + 1);
  }

  /** Replaces waiting work of the same name. */
  runLater(name: string, work: () => Promise<AttemptResult>, waitMs: number, tries = 0): void {
    const { clock, background } = this.#deps;
    this.#cancel(name);
    const again = () => background(this.run(name, work, tries));
    this.#waiting.set(name, clock.after(waitMs, again));
  }

  /** Cancels the waiting work. Attempts that are under way are not repeated either. */
  cancelAll(): void {
    this.#generation += 1;
    for (const name of this.#waiting.keys()) this.#cancel(name);
  }

  #cancel(name: string): void {
    this.#waiting.get(name)?.();
    this.#waiting.delete(name);
  }
}

function isWorthRetry(tried: AttemptResult, tries: number): boolean {
  if (typeof tried !== 'object') return tried === 'offline';
  return LAGGING_NODE_CODES.includes(tried.code)
    ? tries + 1 < LAGGING_NODE_TRIES_MAX
    : isTransient(tried.code);
}
