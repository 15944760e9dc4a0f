// A push service on loopback (RFC 8030). Like a real one, it takes a message only with a VAPID token (RFC 8292) of the key
// for which the browser subscribed.

import { randomUUID, verify } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import type { IncomingMessage, Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { createTestSubscription, type TestSubscription } from './test-subscription.ts';

const WAIT_MAX_MS = 20_000;
const TOKEN_LIFE_MAX_SECONDS = 24 * 3600;

export interface StubRequest {
  readonly endpoint: string;
  readonly status: number;
  readonly body: Uint8Array;
}

export class PushServiceStub {
  /** All requests so far. */
  readonly requests: StubRequest[] = [];
  /** If set, each request is redirected there. */
  redirect: string | undefined;
  // An import of node:http would also load Node's whole HTTP client, in each test that uses any of these kits.
  readonly #server: Server = process.getBuiltinModule('node:http').createServer();
  readonly #arrivals = new EventEmitter();
  /** VAPID keys by endpoint. */
  readonly #subscribed = new Map<string, Buffer>();
  #taken = 0;

  static async start(): Promise<PushServiceStub> {
    const stub = new PushServiceStub();
    stub.#server.on('request', async (request, response) => {
      const body = new Uint8Array(await buffer(request));
      const endpoint = stub.origin + request.url;
      const status = stub.redirect ? 307 : stub.#statusOf(endpoint, request, body);
      response.writeHead(status, stub.redirect ? { location: stub.redirect } : {}).end();
      stub.requests.push({ endpoint, status, body });
      stub.#arrivals.emit('request');
    });
    await once(stub.#server.listen(0, '127.0.0.1'), 'listening');
    return stub;
  }

  get origin(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  subscribe(vapid: Uint8Array): TestSubscription {
    const endpoint = `${this.origin}/send/${randomUUID()}`;
    this.#subscribed.set(endpoint, Buffer.from(vapid));
    return createTestSubscription(endpoint);
  }

  unsubscribe(endpoint: string): void {
    this.#subscribed.delete(endpoint);
  }

  /** The oldest request that this has not returned yet. */
  async next(): Promise<StubRequest> {
    const signal = AbortSignal.timeout(WAIT_MAX_MS);
    while (this.requests.length <= this.#taken) await once(this.#arrivals, 'request', { signal });
    return this.requests[this.#taken++]!;
  }

  /** From now on, `next` returns only later requests. */
  skipEarlier(): void {
    this.#taken = this.requests.length;
  }

  async close(): Promise<void> {
    this.#server.closeAllConnections();
    await once(this.#server.close(), 'close');
  }

  #statusOf(endpoint: string, { method, headers }: IncomingMessage, body: Uint8Array): number {
    const vapid = this.#subscribed.get(endpoint);
    if (vapid === undefined) return 410;
    const isWellFormed =
      method === 'POST' &&
      headers['content-encoding'] === 'aes128gcm' &&
      /^\d+$/.test(String(headers['ttl']));
    if (!isWellFormed) return 400;
    if (body.length > 4096) return 413;
    return isAuthorized(headers.authorization ?? '', vapid, this.origin) ? 201 : 403;
  }
}

function isAuthorized(header: string, vapid: Buffer, origin: string): boolean {
  const parts = /^vapid t=([\w-]+)\.([\w-]+)\.([\w-]+), ?k=([\w-]+)$/.exec(header);
  const [, head = '', claims = '', signature = '', k] = parts ?? [];
  if (k !== vapid.toString('base64url')) return false;
  const [x, y] = [vapid.toString('base64url', 1, 33), vapid.toString('base64url', 33)];
  const key = { kty: 'EC', crv: 'P-256', x, y };
  const read = (part: string) => JSON.parse(Buffer.from(part, 'base64url').toString());
  const { aud, exp, sub } = read(claims);
  const lifeSeconds = exp - Date.now() / 1000;
  return (
    verify(
      'sha256',
      Buffer.from(`${head}.${claims}`),
      { key, format: 'jwk', dsaEncoding: 'ieee-p1363' },
      Buffer.from(signature, 'base64url'),
    ) &&
    read(head).alg === 'ES256' &&
    aud === origin &&
    lifeSeconds > 0 &&
    lifeSeconds <= TOKEN_LIFE_MAX_SECONDS &&
    // Apple's service refuses a contact on localhost.
    /^(mailto:|https:)(?!.*localhost)/.test(sub)
  );
}
