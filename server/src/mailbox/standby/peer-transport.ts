// [STBY-3] Provides HTTPS between mailboxes. Both ends prove that they know the cluster secret through a pre-shared key
// (RFC 8446, 2.2), so they need no certificate.

import { once } from 'node:events';
import type { IncomingMessage, RequestListener } from 'node:http';
import { Agent, createServer, request } from 'node:https';
import { buffer } from 'node:stream/consumers';
import { TLSSocket } from 'node:tls';
import { parseAddress } from '@rockpool/cluster';
import { keyFor } from '../../node-messages/mailbox-heartbeat.ts';
import { CBOR_TYPE } from '../../push/signers.ts';
import { NoSpace, NotUnderstood, PortClosed, type Transport, UnknownRequest } from './transport.ts';

/** The cipher suite is fixed because OpenSSL binds a pre-shared key from a callback to SHA-256. */
const TLS = { minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256' } as const;
/** A reset also counts as a closed port, because the proxy for a container's port accepts the connection and then resets it. */
const CLOSED_CODES: readonly unknown[] = ['ECONNREFUSED', 'ECONNRESET'];
const HANDSHAKE_TIMEOUT_MS = 5_000;
/** The client closes an idle connection before the server does, so that no upload starts on a connection that is closing. */
const IDLE_MS = { client: 50_000, server: 70_000 };

/** Resolves with a function that closes the port. */
export async function listenForPeers(secret: string, address: string, serve: RequestListener) {
  const key = keyFor('link', secret);
  const limits = { handshakeTimeout: HANDSHAKE_TIMEOUT_MS, keepAliveTimeout: IDLE_MS.server };
  const server = createServer({ ...TLS, ...limits, pskCallback: () => key }, serve);
  const { host, port } = parseAddress(address) ?? {};
  // The server listens on all interfaces unless the address is loopback, because behind NAT the machine does not have
  // the address that its peers use.
  await once(server.listen(port, host?.startsWith('127.') ? host : undefined), 'listening');
  return () => server.close().closeAllConnections();
}

/** Only other mailboxes connect with TLS. Devices come through the reverse proxy, to a port with plain HTTP. */
export function isFromPeer({ socket }: IncomingMessage): boolean {
  return socket instanceof TLSSocket;
}

export class PeerTransport implements Transport {
  readonly origin: string;
  readonly agent: Agent;
  readonly #closed = new AbortController();

  constructor(secret: string, address: string) {
    this.origin = `https://${address}`;
    this.agent = new Agent({
      ...{ ...TLS, keepAlive: true, timeout: IDLE_MS.client, maxCachedSessions: 0 },
      pskCallback: () => ({ psk: keyFor('link', secret), identity: 'mailbox' }),
      // This check runs only for a server that presents a certificate instead of proving the key.
      checkServerIdentity: () => new Error('the server does not know the secret'),
    });
  }

  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  async ask(path: string, timeoutMs: number, body?: Uint8Array): Promise<Buffer | undefined> {
    this.closed.throwIfAborted();
    const post = body && { method: 'POST', headers: { 'content-type': CBOR_TYPE } };
    const options = { agent: this.agent, signal: AbortSignal.timeout(timeoutMs), ...post };
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      const fail = (error: NodeJS.ErrnoException) =>
        reject(CLOSED_CODES.includes(error.code) ? new PortClosed(error.message) : error);
      request(`${this.origin}/peer/${path}`, options, resolve).on('error', fail).end(body);
    });
    const content = await buffer(answer);
    if (answer.statusCode === 204) return undefined;
    if (answer.statusCode === 200) return content;
    const words = `${this.origin} answers with status ${answer.statusCode}`;
    if (answer.statusCode === 400) throw new NotUnderstood(words);
    if (answer.statusCode === 507) throw new NoSpace(words);
    throw answer.statusCode === 404 ? new UnknownRequest(words) : new Error(words);
  }

  /** Aborts the requests in flight, which would otherwise wait minutes for a machine that has lost power. */
  close(): void {
    this.#closed.abort();
    this.agent.destroy();
  }
}
