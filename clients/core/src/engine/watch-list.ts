// Sends the node the list of pools whose events this device wants. Pools that open at the same time are combined into
// one request.

import type { Ref } from '@rockpool/protocol';
import type { Clock } from '../base/ports.ts';
import type { Session } from '../net/session/session.ts';
import type { AttemptResult, Retries } from './retries.ts';

const DELAY_MS = 5;
/**
 * Lists of at least this many pools are throttled. A new device opens hundreds of pools in a row, and a list for each
 * pool would exceed the node's rate limit.
 */
const LONG_LIST_POOLS = 32;
const LONG_LIST_PAUSE_MS = 1_000;

export interface WatchListDeps {
  readonly clock: Clock;
  readonly session: Pick<Session, 'sendOnce'>;
  readonly retries: Retries;
  /** Returns the pools in which this device is online. */
  pools(): readonly Ref[];
  /** Runs work that nobody awaits. */
  background(work: Promise<unknown>): void;
}

export class WatchList {
  readonly #deps: WatchListDeps;
  readonly #waiting: (() => void)[] = [];
  #cancel: () => void = () => {};
  #longListSentMs = Number.NEGATIVE_INFINITY;

  constructor(deps: WatchListDeps) {
    this.#deps = deps;
  }

  /** Sends the list soon, once for many calls. */
  sendSoon(): void {
    const { clock, retries, background } = this.#deps;
    this.#cancel();
    const sinceMs = Math.abs(clock.nowMs() - this.#longListSentMs);
    const pauseMs = this.#waiting.length > 0 ? 0 : LONG_LIST_PAUSE_MS - sinceMs;
    this.#cancel = clock.after(Math.max(DELAY_MS, pauseMs), () => {
      const waiting = this.#waiting.splice(0);
      const tried = retries.run('watch', () => this.#send());
      background(tried.finally(() => waiting.map((resolve) => resolve())));
    });
  }

  /** Sends the list as `sendSoon` does, and resolves after the first attempt. */
  sendAndWait(): Promise<void> {
    const tried = new Promise<void>((resolve) => this.#waiting.push(resolve));
    this.sendSoon();
    return tried;
  }

  async #send(): Promise<AttemptResult> {
    const pools = this.#deps.pools();
    if (pools.length === 0) return undefined;
    if (pools.length >= LONG_LIST_POOLS) this.#longListSentMs = this.#deps.clock.nowMs();
    const refused = await this.#deps.session.sendOnce({ type: 'watch', pools });
    // No retry is needed while offline, because the list is sent on every new socket.
    return refused === 'offline' ? undefined : refused;
  }
}
