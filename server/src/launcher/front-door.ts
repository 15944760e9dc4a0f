// A proxy that gives the nodes of `rockpool up` one public origin. It is not a node, so it keeps working when a node is killed.
// /n/NAME/… goes to the node with that name; other requests go to a ready node, and to the next one if that cannot be reached.
// Sockets take the ready nodes in turn. Pages and their scripts all come from the first one: during an upgrade, other nodes may
// not have the same files. /mailbox goes to the mailbox, if there is one.

import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerResponse,
} from 'node:http';
import { createServer as createTlsServer, type Server as TlsServer } from 'node:https';
import { createConnection, type Socket } from 'node:net';
import { createProxyServer, proxyUpgrade } from 'httpxy';
import { DISCARDED_BYTES_MAX, Refusal } from '../mailbox/refusal.ts';
import type { KeyAndCertificate } from './certificate.ts';
import {
  AUTHORITY_PATH,
  type FrontDoorRoute,
  isMailboxPath,
  routeRequest,
} from './front-door-routes.ts';
import { NO_NODE_PAGE } from './no-node-page.ts';
import type { PhoneCertificate } from './phone-certificate.ts';

const LOOPBACK_ADDRESSES = ['127.0.0.1', '::1'];
const ALL_ADDRESSES = ['0.0.0.0', '::'];
/** Where authorities look for what proves that a host name leads here (RFC 8555, 8.3). */
const CHALLENGE_PORT = 80;
const HTTPS_PORT = 443;
const PROBE_EVERY_MS = 500;
const PROBE_TIMEOUT_MS = 1000;
const UPGRADE_TIMEOUT_MS = 5000;
/** After Node's own 5 seconds, almost every message would wait two round trips for a new connection. */
const IDLE_CONNECTION_MS = 120_000;

/** The mailbox's name for `ready`. No node can have it. */
export const MAILBOX_UPSTREAM = '/mailbox';

export interface Upstream {
  readonly name: string;
  readonly port: number;
}

export interface FrontDoor {
  readonly port: number;
  readonly origin: string;
  ready(name: string): boolean;
  /** Until the first call, connections by HTTPS fail. */
  useCertificate(certificate: KeyAndCertificate): void;
  /** Also listens on this IP address, with HTTPS. Resolves to the origin there, or rejects with the listen error. */
  openForPhones(address: string, certificate: PhoneCertificate): Promise<string>;
  close(): Promise<void>;
}

export interface FrontDoorOptions {
  readonly port: number;
  readonly upstreams: readonly Upstream[];
  readonly mailboxPort?: number | undefined;
  /** The name under which other machines reach Rockpool. Without it only this machine does, as localhost. */
  readonly host?: string | undefined;
  /** Answers on port 80. With it, the front door itself speaks HTTPS. */
  readonly plain?: RequestListener | undefined;
  /** A node became ready or stopped being ready. */
  changed?(): void;
}

/** Rejects with the listen error when the port is taken. */
export async function openFrontDoor(options: FrontDoorOptions): Promise<FrontDoor> {
  const door = new NodeProxy(options);
  await door.open();
  return door;
}

class NodeProxy implements FrontDoor {
  port = 0;
  readonly #options: FrontDoorOptions;
  readonly #servers: Server[] = [];
  readonly #tlsServers: TlsServer[] = [];
  readonly #proxy = createProxyServer({ xfwd: true });
  readonly #ready = new Set<string>();
  readonly #sockets = new Set<Socket>();
  #timer: NodeJS.Timeout | undefined;
  #turn = 0;

  constructor(options: FrontDoorOptions) {
    this.#options = options;
  }

  async open(): Promise<void> {
    const { port, host, plain } = this.#options;
    this.port = port;
    try {
      for (const address of host === undefined ? LOOPBACK_ADDRESSES : ALL_ADDRESSES) {
        if (plain !== undefined) await this.#listen(createServer(plain), CHALLENGE_PORT, address);
        const server = plain === undefined ? createServer() : this.#tlsServer();
        server.on('request', (request, response) => void this.#serve(request, response, host));
        server.on('upgrade', (request, socket: Socket, head) => {
          void this.#upgrade(request, socket, head, host);
        });
        this.port = await this.#listen(server, this.port, address);
      }
    } catch (error) {
      await this.close();
      throw error;
    }
    this.#timer = setInterval(() => void this.#probeAll(), PROBE_EVERY_MS);
    await this.#probeAll();
  }

  get origin(): string {
    const { host = 'localhost', plain } = this.#options;
    if (plain === undefined) return `http://${host}:${this.port}`;
    return this.port === HTTPS_PORT ? `https://${host}` : `https://${host}:${this.port}`;
  }

  ready(name: string): boolean {
    return this.#ready.has(name);
  }

  useCertificate(certificate: KeyAndCertificate): void {
    for (const server of this.#tlsServers) server.setSecureContext(certificate);
  }

  async openForPhones(address: string, certificate: PhoneCertificate): Promise<string> {
    const { key, cert, authority } = certificate;
    const server = createTlsServer({ key, cert }, (request, response) => {
      if (request.url !== AUTHORITY_PATH) void this.#serve(request, response, address);
      else response.setHeader('content-type', 'application/x-x509-ca-cert').end(authority.raw);
    });
    server.on('upgrade', (request, socket: Socket, head) => {
      void this.#upgrade(request, socket, head, address);
    });
    await this.#listen(server, this.port, address);
    return new URL(`https://${address}:${this.port}`).origin;
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all(
      this.#servers.map((server) => {
        server.closeAllConnections();
        return new Promise<void>((resolve) => server.close(() => resolve()));
      }),
    );
  }

  #tlsServer(): TlsServer {
    const server = createTlsServer();
    this.#tlsServers.push(server);
    return server;
  }

  /** Resolves to the port. */
  async #listen(server: Server, port: number, host: string): Promise<number> {
    server.keepAliveTimeout = IDLE_CONNECTION_MS;
    server.on('connection', (socket) => {
      this.#sockets.add(socket);
      socket.once('close', () => this.#sockets.delete(socket));
    });
    try {
      await new Promise<void>((resolve, reject) => {
        server.once('error', reject);
        server.listen({ port, host, ipv6Only: true }, resolve);
      });
    } catch (error) {
      const code = error instanceof Error && 'code' in error ? error.code : undefined;
      // The machine has no IPv6: listen on IPv4 only.
      const isAbsent = code === 'EADDRNOTAVAIL' || code === 'EAFNOSUPPORT';
      if (host.includes(':') && isAbsent) return port;
      throw error;
    }
    this.#servers.push(server);
    const address = server.address();
    return typeof address === 'object' && address !== null ? address.port : port;
  }

  /** `served`: the name or address that the listener of this request serves. */
  #route({ headers, url = '/' }: IncomingMessage, served: string | undefined): FrontDoorRoute {
    return routeRequest(headers.host, url, this.port, served);
  }

  async #serve(request: IncomingMessage, response: ServerResponse, served?: string): Promise<void> {
    const route = this.#route(request, served);
    if (route.kind === 'redirect') {
      response.writeHead(307, { location: route.location, 'content-length': 0 }).end();
      return;
    }
    if (route.kind === 'foreign') {
      const { host = 'localhost' } = this.#options;
      const text = `This address serves only the host name ${host}: open ${this.origin}\n`;
      response.writeHead(421, { 'content-type': 'text/plain' }).end(text);
      return;
    }
    request.url = route.path;
    removeForwardingHeaders(request);
    const { mailboxPort } = this.#options;
    if (mailboxPort !== undefined && route.kind === 'any' && isMailboxPath(route.path))
      return this.#serveMailbox(request, response, mailboxPort);
    for (const upstream of this.#candidates(route)) {
      try {
        const target = `http://127.0.0.1:${upstream.port}`;
        await this.#proxy.web(request, response, { target });
        return;
      } catch {
        this.#setReady(upstream.name, false);
        if (response.headersSent || !isRepeatable(request)) break;
      }
    }
    if (!response.headersSent) answerNotReady(response);
    else response.destroy();
  }

  async #serveMailbox(
    request: IncomingMessage,
    response: ServerResponse,
    port: number,
  ): Promise<void> {
    // The mailbox would close the connection, which looks from here as if it were down.
    if (Number(request.headers['content-length']) > DISCARDED_BYTES_MAX) {
      const { status, message } = new Refusal('tooLarge');
      response.writeHead(status, { 'content-type': 'text/plain', connection: 'close' });
      response.end(`${message}\n`);
      return;
    }
    try {
      await this.#proxy.web(request, response, { target: `http://127.0.0.1:${port}` });
    } catch {
      // The mailbox is down, which the launcher shows. Its devices are told by the status.
      if (response.headersSent) response.destroy();
      else response.writeHead(502, { 'content-type': 'text/plain' }).end('The mailbox is down.\n');
      request.resume();
    }
  }

  async #upgrade(
    request: IncomingMessage,
    socket: Socket,
    head: Buffer,
    served?: string,
  ): Promise<void> {
    socket.on('error', () => socket.destroy());
    const route = this.#route(request, served);
    const upstream = await this.#reachable(route);
    if (upstream === undefined) {
      socket.end('HTTP/1.1 503 Service Unavailable\r\ncontent-length: 0\r\n\r\n');
      return;
    }
    request.url = route.kind === 'node' || route.kind === 'any' ? route.path : '/';
    removeForwardingHeaders(request);
    const target = { host: '127.0.0.1', port: upstream.port };
    const options = { xfwd: true, upgradeTimeout: UPGRADE_TIMEOUT_MS };
    try {
      const inner = await proxyUpgrade(target, request, socket, head, options);
      socket.once('close', () => inner.destroy());
    } catch {
      // The refusal of the node has been forwarded, or the node has just died. The client retries.
      socket.end();
    }
  }

  /** The first candidate that accepts a connection. This is tested first, because a failed upgrade cannot be repeated with another node. */
  async #reachable(route: FrontDoorRoute): Promise<Upstream | undefined> {
    if (route.kind !== 'node' && route.kind !== 'any') return undefined;
    const candidates = this.#candidates(route);
    this.#turn += 1;
    const from = this.#turn % Math.max(1, candidates.length);
    for (const upstream of [...candidates.slice(from), ...candidates.slice(0, from)]) {
      if (await acceptsConnection(upstream.port)) return upstream;
      this.#setReady(upstream.name, false);
    }
    return undefined;
  }

  /** The named node, or all ready nodes. If none is ready, all nodes: one may have become ready since. */
  #candidates(route: { readonly kind: 'any' } | { readonly kind: 'node'; readonly name: string }) {
    const { upstreams } = this.#options;
    if (route.kind === 'node') return upstreams.filter(({ name }) => name === route.name);
    const ready = upstreams.filter(({ name }) => this.#ready.has(name));
    return ready.length > 0 ? ready : upstreams;
  }

  async #probeAll(): Promise<void> {
    const { upstreams, mailboxPort } = this.#options;
    const mailbox =
      mailboxPort === undefined ? [] : [{ name: MAILBOX_UPSTREAM, port: mailboxPort }];
    await Promise.all(
      [...upstreams, ...mailbox].map(async ({ name, port }) => {
        const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
        const answer = fetch(`http://127.0.0.1:${port}/readyz`, { signal });
        const ok = await answer.then(
          async (response) => {
            await response.body?.cancel();
            return response.ok;
          },
          () => false,
        );
        this.#setReady(name, ok);
      }),
    );
  }

  #setReady(name: string, ready: boolean): void {
    if (this.#ready.has(name) === ready) return;
    if (ready) this.#ready.add(name);
    else this.#ready.delete(name);
    this.#options.changed?.();
  }
}

/** The proxy sets these headers itself, so a client cannot choose its address. */
function removeForwardingHeaders(request: IncomingMessage): void {
  for (const name of ['x-forwarded-for', 'x-forwarded-host', 'x-forwarded-proto', 'forwarded']) {
    delete request.headers[name];
  }
}

function acceptsConnection(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({ host: '127.0.0.1', port });
    socket.setTimeout(PROBE_TIMEOUT_MS, () => socket.destroy());
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('close', () => resolve(false));
    socket.once('error', () => resolve(false));
  });
}

/** A request body can be forwarded only once. Rockpool's own requests have none, but other clients may send one. */
function isRepeatable(request: IncomingMessage): boolean {
  return request.method === 'GET' || request.method === 'HEAD';
}

function answerNotReady(response: ServerResponse): void {
  const headers = { 'content-type': 'text/html; charset=utf-8', 'retry-after': '1' };
  response.writeHead(503, headers).end(NO_NODE_PAGE);
}
