// Sends messages to listed push services, within limits, and remembers which subscriptions have ended.

import { sha256Bytes, toHex, utf8 } from '@rockpool/protocol';
import type { RateLimits } from '../limits/rate-limits.ts';
import { isListed } from '../push-services.ts';
import type { Message, Signer } from './signers.ts';

const UNDER_WAY_MAX = 256;
const GONE_KEPT_MAX = 10_000;
const WARNING_PAUSE_MS = 60_000;

/** `unlisted`: no push service of the list has the endpoint. `limited`: too many for one browser, or at once. */
export type Forwarded = 'sent' | 'gone' | 'unlisted' | 'limited' | 'failed';

export interface ForwarderParts {
  readonly services: readonly string[];
  readonly limits: RateLimits;
  readonly log: { warn(fields: object, message: string): void };
}

export class Forwarder {
  readonly #parts: ForwarderParts;
  /** Hashes of endpoints, the oldest first. */
  readonly #gone = new Set<string>();
  #underWay = 0;
  #warnedMs = Number.NEGATIVE_INFINITY;

  constructor(parts: ForwarderParts) {
    this.#parts = parts;
  }

  isGone(endpoint: string): boolean {
    return this.#gone.has(hashOf(endpoint));
  }

  async forward(signer: Signer, message: Message): Promise<Forwarded> {
    const { services, limits } = this.#parts;
    const { endpoint } = message;
    if (!isListed(endpoint, services)) {
      this.#warn(endpoint, 'a browser uses a push service that is not on the list');
      return 'unlisted';
    }
    if (this.isGone(endpoint)) return 'gone';
    const waitMs = await limits.take('pushes', hashOf(endpoint));
    if (waitMs !== undefined || this.#underWay >= UNDER_WAY_MAX) return 'limited';
    this.#underWay += 1;
    const status = await signer.send(message).finally(() => {
      this.#underWay -= 1;
    });
    if (status >= 200 && status < 300) return 'sent';
    if (status !== 404 && status !== 410) {
      this.#warn(endpoint, 'a push was not accepted', { status });
      return 'failed';
    }
    this.#gone.add(hashOf(endpoint));
    const [oldest = ''] = this.#gone;
    if (this.#gone.size > GONE_KEPT_MAX) this.#gone.delete(oldest);
    return 'gone';
  }

  /** Names the host only: whoever knows the whole endpoint can tell the browser from others. */
  #warn(endpoint: string, message: string, fields: object = {}): void {
    if (performance.now() - this.#warnedMs < WARNING_PAUSE_MS) return;
    this.#warnedMs = performance.now();
    this.#parts.log.warn({ service: URL.parse(endpoint)?.host, ...fields }, message);
  }
}

function hashOf(endpoint: string): string {
  return toHex(sha256Bytes(utf8(endpoint)));
}
