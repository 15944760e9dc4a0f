// Sends messages to the push services on the allowlist, with rate limits, and remembers which subscriptions have ended.

import { setTimeout as sleep } from 'node:timers/promises';
import { sha256Bytes, toHex, utf8 } from '@rockpool/protocol';
import type { RateLimits } from '../limits/rate-limits.ts';
import { isListed } from '../push-services.ts';
import type { Answer, Message, Signer } from './signers.ts';

const IN_FLIGHT_MAX = 256;
/** These pauses precede the retries, unless the push service asks for a longer pause. */
const RETRY_PAUSES_MS = [2_000, 20_000];
const RETRY_PAUSE_MAX_MS = 5 * 60_000;
/** Microsoft's service throttles with 406. The status 0 means that there was no answer. */
const BUSY_STATUSES = [0, 406, 429];
const WAITING_MAX = 1_024;
const GONE_KEPT_MAX = 10_000;
const WARNING_PAUSE_MS = 60_000;

/**
 * `gone` means that the subscription has ended, and `unlisted` that its push service is not on the allowlist. `limited`
 * means that there were too many pushes for one browser, or too many at once.
 */
export type PushOutcome = 'sent' | 'gone' | 'unlisted' | 'limited' | 'failed';

export interface ForwarderDeps {
  readonly services: readonly string[];
  readonly limits: RateLimits;
  readonly log: { warn(fields: object, message: string): void };
  readonly pause?: (ms: number) => Promise<unknown>;
}

export class Forwarder {
  readonly #deps: ForwarderDeps;
  /** The set has the hashes of endpoints whose subscriptions have ended, the oldest first. */
  readonly #gone = new Set<string>();
  /** Maps a topic in hex to its newest message, while that message is in flight or waits for a retry. */
  readonly #newest = new Map<string, Message>();
  #inFlight = 0;
  #warnedMs = Number.NEGATIVE_INFINITY;

  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
  }

  isGone(endpoint: string): boolean {
    return this.#gone.has(hashOf(endpoint));
  }

  /** Retries if the push service is busy, fails (RFC 8030, section 8.4) or does not answer, or a local limit is hit. */
  async forward(signer: Signer, message: Message): Promise<PushOutcome> {
    const { pause = (ms: number) => sleep(ms, undefined, { ref: false }) } = this.#deps;
    const topic = toHex(message.topic);
    this.#newest.set(topic, message);
    const isNewest = () => this.#newest.get(topic) === message;
    let last = await this.attempt(signer, message);
    for (const leastMs of RETRY_PAUSES_MS) {
      const { outcome, status = -1, retryAfterMs = 0 } = last;
      const isBusy = outcome === 'limited' || BUSY_STATUSES.includes(status) || status >= 500;
      const isPassing = isBusy && retryAfterMs <= RETRY_PAUSE_MAX_MS;
      if (!isPassing || this.#newest.size > WAITING_MAX) break;
      await pause(Math.max(leastMs, retryAfterMs));
      // A retry that arrived after a newer message would replace the newer message's notification.
      if (!isNewest()) break;
      last = await this.attempt(signer, message);
    }
    if (isNewest()) this.#newest.delete(topic);
    return last.outcome;
  }

  async attempt(
    signer: Signer,
    message: Message,
  ): Promise<{ outcome: PushOutcome } & Partial<Answer>> {
    const { services, limits } = this.#deps;
    const { endpoint } = message;
    if (!isListed(endpoint, services)) {
      this.#warn(endpoint, 'a browser uses a push service that is not on the list');
      return { outcome: 'unlisted' };
    }
    if (this.isGone(endpoint)) return { outcome: 'gone' };
    const waitMs = await limits.consume('pushes', hashOf(endpoint));
    if (waitMs !== undefined || this.#inFlight >= IN_FLIGHT_MAX) return { outcome: 'limited' };
    this.#inFlight += 1;
    const answer = await signer.send(message).finally(() => {
      this.#inFlight -= 1;
    });
    const { status } = answer;
    if (status >= 200 && status < 300) return { outcome: 'sent' };
    if (status !== 404 && status !== 410) {
      this.#warn(endpoint, 'a push was not accepted', answer);
      return { outcome: 'failed', ...answer };
    }
    this.#gone.add(hashOf(endpoint));
    const [oldest = ''] = this.#gone;
    if (this.#gone.size > GONE_KEPT_MAX) this.#gone.delete(oldest);
    return { outcome: 'gone' };
  }

  /** Logs only the endpoint's host, because the whole endpoint identifies the browser. */
  #warn(endpoint: string, message: string, fields: object = {}): void {
    if (performance.now() - this.#warnedMs < WARNING_PAUSE_MS) return;
    this.#warnedMs = performance.now();
    this.#deps.log.warn({ service: URL.parse(endpoint)?.host, ...fields }, message);
  }
}

function hashOf(endpoint: string): string {
  return toHex(sha256Bytes(utf8(endpoint)));
}
