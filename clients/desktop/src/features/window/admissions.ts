// Issues and checks the secrets with which a page connects to the agent. `rockpool open` asks for a single-use token,
// and the page that uses the token gets a key for reloads. No cookie is used, because browsers send cookies to every
// port of a host.

import { createHash, randomBytes } from 'node:crypto';
import type { Clock } from '@rockpool/client-core';

/** A token lives long enough for a browser to start on a slow computer. */
export const TOKEN_LIFE_MS = 120_000;
/** Beyond these numbers, the least recently used token or key becomes invalid. */
const TOKENS_MAX = 16;
const KEYS_MAX = 64;
const SECRET_BYTES = 32;

export interface Admission {
  readonly key: string;
  readonly proof: string;
  readonly fragment?: string | undefined;
}

interface Token {
  readonly fragment: string | undefined;
  readonly used: PromiseWithResolvers<boolean>;
  cancelTimer(): void;
}

export function newSecret(): string {
  return randomBytes(SECRET_BYTES).toString('hex');
}

/** Secrets are looked up by their hash, so that the timing of a lookup reveals nothing about the secrets. */
export function hashOf(secret: string): string {
  return createHash('sha256').update(secret).digest('hex');
}

/** Inserts the entry as the newest in the map. Returns the oldest key if the map then has more than `max` entries. */
export function putAsMostRecent<Value>(
  map: Map<string, Value>,
  key: string,
  value: Value,
  max: number,
) {
  map.delete(key);
  map.set(key, value);
  return map.size > max ? map.keys().next().value : undefined;
}

export class Admissions {
  readonly #clock: Clock;
  readonly #tokens = new Map<string, Token>();
  /** Maps the hash of each key to that key's proof. */
  readonly #keys = new Map<string, string>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Issues a token. `used` resolves to false if the token expires unused. */
  issue(fragment: string | undefined): { token: string; used: Promise<boolean> } {
    const token = newSecret();
    const hash = hashOf(token);
    const used = Promise.withResolvers<boolean>();
    const cancelTimer = this.#clock.after(TOKEN_LIFE_MS, () => this.#end(hash, false));
    const oldest = putAsMostRecent(this.#tokens, hash, { fragment, used, cancelTimer }, TOKENS_MAX);
    if (oldest !== undefined) this.#end(oldest, false);
    return { token, used: used.promise };
  }

  /** Returns undefined if the secret is neither an unused token nor a key. */
  admit(secret: string): Admission | undefined {
    const hash = hashOf(secret);
    const token = this.#end(hash, true);
    const proof = token === undefined ? this.#keys.get(hash) : newSecret();
    if (proof === undefined) return undefined;
    const key = token === undefined ? secret : newSecret();
    const oldest = putAsMostRecent(this.#keys, hashOf(key), proof, KEYS_MAX);
    if (oldest !== undefined) this.#keys.delete(oldest);
    return { key, proof, fragment: token?.fragment };
  }

  close(): void {
    for (const hash of this.#tokens.keys()) this.#end(hash, false);
  }

  #end(hash: string, isUsed: boolean): Token | undefined {
    const token = this.#tokens.get(hash);
    this.#tokens.delete(hash);
    token?.cancelTimer();
    token?.used.resolve(isUsed);
    return token;
  }
}
