// Keeps the cluster's TURN servers and their credentials. They are requested after each authentication, since machines
// come and go, and are renewed by a timer long before they expire.

import type { Result, ServerFrame } from '@rockpool/protocol';
import type { TurnServer } from '../../base/ports.ts';
import type { Scope } from '../../base/scope.ts';
import type { NodeRequest } from '../session/node-request.ts';

/** Credentials are renewed after this share of their remaining lifetime, which leaves time for retries. */
const RENEW_AFTER_SHARE = 0.75;
const RETRY_MS = 60_000;

export interface TurnServersDeps {
  readonly scope: Pick<Scope, 'after' | 'isClosed'>;
  /** Returns the current time by the servers' clock. */
  nowMs(): number;
  ask(frame: NodeRequest): Promise<Result<ServerFrame> | 'offline'>;
  /** Returns true if this platform can use the TURN server with this URL. */
  isUsable(url: string): boolean;
  onRelays(change: 'first' | 'renewed'): void;
}

export class TurnServers {
  readonly #deps: TurnServersDeps;
  #answer: { readonly turn: TurnServer | undefined; readonly renewAtMs: number } | undefined;
  #asking: Promise<void> | undefined;
  #cancelTimer: () => void = () => {};

  constructor(deps: TurnServersDeps) {
    this.#deps = deps;
  }

  /** Returns false until the servers have answered the request for relays. */
  get isKnown(): boolean {
    return this.#answer !== undefined;
  }

  get turn(): TurnServer | undefined {
    return this.#answer?.turn;
  }

  /**
   * Requests the TURN servers and credentials from a node. The promise waits for the outcome only if the current ones
   * are missing or due for renewal.
   */
  refresh(): Promise<void> {
    this.#asking ??= this.#ask().finally(() => {
      this.#asking = undefined;
    });
    return this.#isDue ? this.#asking : Promise.resolve();
  }

  get #isDue(): boolean {
    return this.#answer?.turn === undefined || this.#deps.nowMs() >= this.#answer.renewAtMs;
  }

  async #ask(): Promise<void> {
    const answer = await this.#deps.ask({ type: 'relays' });
    if (this.#deps.scope.isClosed) return;
    if (answer === 'offline' || !answer.ok || answer.value.type !== 'relays') {
      this.#refreshAfter(RETRY_MS);
      return;
    }
    const { urls: all, username, credential, expiry } = answer.value;
    const urls = all.filter((url) => this.#deps.isUsable(url));
    const turn = urls.length === 0 ? undefined : { urls, username, credential };
    const before = this.#answer;
    const now = this.#deps.nowMs();
    // Open connections keep their credentials until the credentials are due for renewal.
    const kept = this.#isDue ? undefined : before;
    const lifeMs = (expiry ?? Infinity) - now;
    const renewAtMs = Math.min(kept?.renewAtMs ?? Infinity, now + lifeMs * RENEW_AFTER_SHARE);
    this.#answer = { turn, renewAtMs };
    if (renewAtMs !== Infinity) this.#refreshAfter(Math.max(RETRY_MS, renewAtMs - now));
    if (kept || (before !== undefined && before.turn === undefined && turn === undefined)) return;
    this.#deps.onRelays(before?.turn === undefined ? 'first' : 'renewed');
  }

  #refreshAfter(delayMs: number): void {
    this.#cancelTimer();
    this.#cancelTimer = this.#deps.scope.after(delayMs, () => void this.refresh());
  }
}
