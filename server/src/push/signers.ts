// Sends an encrypted message to a push service (RFC 8030), signed with a VAPID key (RFC 8292). The key belongs either
// to this program or to a remote `rockpool notify`.

import { sign } from 'node:crypto';
import { type Bytes, decodeKnownFields, encodeCbor, toBase64url, utf8 } from '@rockpool/protocol';
import { type ForwardRequest, NOTIFY_PATH, notifyKeysSchema } from '@rockpool/protocol/push';
import { readShortBody } from '../http/short-body.ts';
import { isListed, MOZILLA_AND_APPLE } from '../push-services.ts';
import type { KeyPair } from './seals.ts';

export const CBOR_TYPE = 'application/cbor';
const TIMEOUT_MS = 10_000;
/** The push service keeps a message this long for a browser that is switched off. */
const MESSAGE_TTL_SECONDS = 24 * 3600;
/**
 * RFC 8292 lets a token last up to 24 hours. Apple forbids renewing a token more often than hourly, so tokens are
 * renewed once an hour.
 */
const TOKEN_LIFE_HOURS = 12;
const TOKENS_KEPT_MAX = 256;
const SERVICE_KEY_LIFE_MS = 60_000;
const SERVICE_ANSWER_BYTES_MAX = 1024;
const REASON_CHARACTERS_MAX = 200;

export type Message = Omit<ForwardRequest, 'v'>;

export interface Answer {
  /** The HTTP status is 0 if there was no answer. */
  readonly status: number;
  /** This is the start of the push service's error text. Long words are removed: they may be an endpoint's token. */
  readonly reason?: string;
  /** The delay comes from the Retry-After header. */
  readonly retryAfterMs?: number;
}

export interface Signer {
  /** Resolves with the public key with which browsers subscribe, or with undefined if the key is unavailable at the moment. */
  key(): Promise<Bytes | undefined>;
  /** The caller must have checked the endpoint against the list of push services. */
  send(message: Message): Promise<Answer>;
}

/** `contact` is an https: or mailto: URL at which a push service can reach the operator. */
export function ownSigner({ point, jwk }: KeyPair, contact: string, request = fetch): Signer {
  const tokens = new Map<string, string>();
  const tokenFor = (aud: string) => {
    const exp = (Math.floor(Date.now() / 3_600_000) + TOKEN_LIFE_HOURS) * 3600;
    const signed = [
      { typ: 'JWT', alg: 'ES256' },
      { aud, exp, sub: contact },
    ]
      .map((part) => toBase64url(utf8(JSON.stringify(part))))
      .join('.');
    const key = { key: jwk, format: 'jwk', dsaEncoding: 'ieee-p1363' } as const;
    const token =
      tokens.get(signed) ?? `${signed}.${toBase64url(sign('sha256', utf8(signed), key))}`;
    if (tokens.size >= TOKENS_KEPT_MAX) tokens.clear();
    tokens.set(signed, token);
    return token;
  };
  return {
    key: async () => point,
    send: ({ endpoint, topic, body }) =>
      post(request, endpoint, body, {
        authorization: `vapid t=${tokenFor(new URL(endpoint).origin)}, k=${toBase64url(point)}`,
        'content-encoding': 'aes128gcm',
        'content-type': 'application/octet-stream',
        ttl: String(MESSAGE_TTL_SECONDS),
        // Google gets no topic, because it treats a topic as a collapse key, and after 20 such pushes delivers only one
        // in three minutes (firebase.google.com/docs/cloud-messaging/throttling-and-quotas).
        ...(isListed(endpoint, MOZILLA_AND_APPLE) && { topic: toBase64url(topic) }),
        // With a lower urgency, a sleeping phone would get the push minutes later.
        urgency: 'high',
      }),
  };
}

export function serviceSigner(origin: string, request = fetch): Signer {
  const url = origin + NOTIFY_PATH;
  let key: Promise<Bytes | undefined> | undefined;
  return {
    key() {
      key ??= serviceKey(request, url)
        .catch(() => undefined)
        .then((found) => {
          setTimeout(() => (key = undefined), found ? SERVICE_KEY_LIFE_MS : 0).unref();
          return found;
        });
      return key;
    },
    async send(message) {
      const body = encodeCbor({ v: 1, ...message });
      const answer = await post(request, url, body, { 'content-type': CBOR_TYPE });
      // The notify service answers 410 for a subscription that has ended, so a 404 can only come from a proxy in front
      // of it.
      return answer.status === 404 ? { ...answer, status: 502 } : answer;
    },
  };
}

const limits = () => ({ redirect: 'manual', signal: AbortSignal.timeout(TIMEOUT_MS) }) as const;

async function serviceKey(request: typeof fetch, url: string): Promise<Bytes | undefined> {
  const answer = await readShortBody(await request(url, limits()), SERVICE_ANSWER_BYTES_MAX);
  const keys = answer && decodeKnownFields(answer, notifyKeysSchema, SERVICE_ANSWER_BYTES_MAX);
  return keys?.ok ? keys.value.vapid : undefined;
}

/** Turns every error into status 0, because an error's message may contain the endpoint. */
async function post(
  request: typeof fetch,
  url: string,
  body: Bytes,
  headers: Record<string, string>,
): Promise<Answer> {
  try {
    const sent = { method: 'POST', headers, body: new Uint8Array(body) };
    const answer = await request(url, { ...sent, ...limits() });
    const { status } = answer;
    // A slow or broken body must not hide the status.
    const reason = answer.ok ? '' : await reasonIn(answer).catch(() => '');
    if (answer.ok) await answer.body?.cancel();
    const retryAfterMs = delayOf(answer.headers.get('retry-after') ?? '');
    return { status, ...(reason && { reason }), ...(retryAfterMs >= 0 && { retryAfterMs }) };
  } catch {
    return { status: 0 };
  }
}

async function reasonIn({ body, headers }: Response): Promise<string> {
  // Microsoft's service explains a refusal in this header.
  let text = `${headers.get('x-wns-error-description') ?? ''} `;
  for await (const chunk of body ?? []) {
    text += Buffer.from(chunk.subarray(0, SERVICE_ANSWER_BYTES_MAX)).toString('latin1');
    if (text.length >= SERVICE_ANSWER_BYTES_MAX) break;
  }
  const line = text.replace(/[^!-~]+/g, ' ').replace(/[\w%+/:=.-]{28,}/g, '...');
  return line.trim().slice(0, REASON_CHARACTERS_MAX);
}

/** Parses Retry-After, which is a number of seconds or a date (RFC 9110, section 10.2.3). Returns NaN for anything else. */
function delayOf(header: string): number {
  return /^\d+$/.test(header)
    ? 1000 * Number(header)
    : Math.max(0, Date.parse(header) - Date.now());
}
