// Runs the reverse proxy that gives the nodes of `rockpool up` one public origin. The proxy is not a node, so it keeps
// working when a node is killed. /n/NAME/… goes to the node with that name; other requests go to a ready node, and to
// the next node if the first cannot be reached. WebSockets go to the ready nodes round-robin. Pages and their scripts
// all come from the first ready node, because during an upgrade other nodes may not have the same files. /mailbox goes
// to the mailbox, if there is one.

import {
  Agent,
  createServer,
  get,
  type IncomingMessage,
  type RequestListener,
  type ServerResponse,
} from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { createConnection, type Server, type Socket } from 'node:net';
import { createProxyServer, proxyUpgrade } from 'httpxy';
import { DISCARDED_BYTES_MAX, Refusal } from '../mailbox/refusal.ts';
import {
  CLIENT_ADDRESS_HEADER,
  type OtherMachines,
  type RemoteNode,
} from '../neighbours/other-machines.ts';
import {
  type BodyFault,
  measureBody,
  OpenRequests,
  setBodyFramingHeaders,
} from '../neighbours/proxied-requests.ts';
import type { KeyAndCertificate } from './certificate.ts';
import { NO_NODE_PAGE } from './no-node-page.ts';
import type { PhoneCertificate } from './phone-certificate.ts';
import {
  AUTHORITY_PATH,
  bodyBytesMaxOf,
  hostName,
  isMailboxPath,
  type ReverseProxyRoute,
  routeRequest,
} from './reverse-proxy-routes.ts';
import { redirectingPlainHttp, type SecurePort, securePort } from './secure-port.ts';

const LOOPBACK_ADDRESSES = ['127.0.0.1', '::1'];
const ALL_ADDRESSES = ['0.0.0.0', '::'];
/** Certificate authorities fetch HTTP-01 challenges from this port (RFC 8555, 8.3). */
const CHALLENGE_PORT = 80;
const HTTPS_PORT = 443;
const PROBE_EVERY_MS = 500;
const PROBE_TIMEOUT_MS = 1000;
/** The limit exists because each proxied WebSocket takes one of about 28,000 local ports. */
const CONNECTIONS_MAX = 25_000;
const UPGRADE_TIMEOUT_MS = 5000;
/** With Node's default idle timeout of 5 seconds, most messages would first wait two round trips to reconnect. */
const IDLE_CONNECTION_MS = 120_000;

/** Pass this name to `ReverseProxy.ready` to ask about the mailbox. No node can have this name. */
export const MAILBOX_UPSTREAM = '/mailbox';

export interface Upstream {
  readonly name: string;
  readonly port: number;
}

export interface ReverseProxy {
  readonly port: number;
  readonly origin: string;
  ready(name: string): boolean;
  /** HTTPS connections fail until this method has been called. */
  useCertificate(certificate: KeyAndCertificate): void;
  /** Also listens on this IP address, with HTTPS. Resolves to the origin at that address, or rejects with the listen error. */
  openForPhones(address: string, certificate: PhoneCertificate): Promise<string>;
  close(): Promise<void>;
}

export interface ReverseProxyOptions {
  readonly port: number;
  readonly upstreams: readonly Upstream[];
  readonly mailboxPort?: number | undefined;
  /**
   * The host name under which other machines reach Rockpool. Without a host name, only this machine reaches Rockpool,
   * as localhost.
   */
  readonly host?: string | undefined;
  /** This listener answers plain HTTP on port 80. If it is given, the reverse proxy serves HTTPS on its own port. */
  readonly plain?: RequestListener | undefined;
  /** Is called when a node has become ready or stopped being ready. */
  changed?(): void;
  readonly machine?: MachineProxyOptions;
}

/** These options are for a machine that runs a single node. That node gets the requests for any /n/NAME. */
interface MachineProxyOptions {
  readonly formerHosts: readonly string[];
  /** If an address is given, the proxy listens only on that address. */
  readonly address: string | undefined;
  /** Behind another proxy, the incoming X-Forwarded-For header is kept, and the node decides which proxies to trust. */
  readonly isBehindProxy: boolean;
  /** TURN traffic that arrives at the HTTPS port is forwarded to this port. */
  readonly relayPort: number | undefined;
  /** While this machine's node is not ready, requests are forwarded to the other machines. */
  readonly others: OtherMachines | undefined;
  /** The proxy checks at this interval whether the node and the mailbox are ready. */
  readonly probeEveryMs: number;
}

/** Rejects with the listen error when the port is taken. */
export async function openReverseProxy(options: ReverseProxyOptions): Promise<ReverseProxy> {
  const proxy = new NodeProxy(options);
  await proxy.open();
  return proxy;
}

class NodeProxy implements ReverseProxy {
  port = 0;
  readonly #options: ReverseProxyOptions;
  readonly #servers: Server[] = [];
  readonly #securePorts: SecurePort[] = [];
  /** `timeout` makes Node's HTTP agent close an idle connection before the server's keep-alive time ends. */
  readonly #agent = new Agent({ keepAlive: true, timeout: IDLE_CONNECTION_MS });
  readonly #proxy = createProxyServer({ xfwd: true });
  readonly #openRequests = new OpenRequests();
  readonly #ready = new Set<string>();
  readonly #sockets = new Set<Socket>();
  #timer: NodeJS.Timeout | undefined;
  #roundRobinCounter = 0;
  #probedMs = 0;

  constructor(options: ReverseProxyOptions) {
    this.#options = options;
    // The Keep-Alive header applies only to the connection to the node, and HTTP/2 forbids the header.
    this.#proxy.on('proxyRes', ({ headers }) => delete headers['keep-alive']);
  }

  async open(): Promise<void> {
    const { port, host, plain, machine } = this.#options;
    const usual = host === undefined ? LOOPBACK_ADDRESSES : ALL_ADDRESSES;
    this.port = port;
    try {
      for (const address of machine?.address === undefined ? usual : [machine.address]) {
        if (plain !== undefined) await this.#listen(createServer(plain), CHALLENGE_PORT, address);
        const server = createServer({ keepAliveTimeout: IDLE_CONNECTION_MS });
        server.on('request', (request, response) => void this.#serve(request, response, host));
        server.on('upgrade', (request, socket: Socket, head) => {
          void this.#upgrade(request, socket, head, host);
        });
        const secure = plain && securePort(server, machine?.relayPort);
        if (secure) this.#securePorts.push(secure);
        this.port = await this.#listen(secure?.server ?? server, this.port, address);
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
    for (const port of this.#securePorts) port.useCertificate(certificate);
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
    server.keepAliveTimeout = IDLE_CONNECTION_MS;
    const { origin } = new URL(`https://${address}:${this.port}`);
    await this.#listen(redirectingPlainHttp(server, origin), this.port, address);
    return origin;
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#agent.destroy();
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all(
      this.#servers.map((server) => {
        return new Promise<void>((resolve) => server.close(() => resolve()));
      }),
    );
  }

  /** Resolves to the port that the server listens on. */
  async #listen(server: Server, port: number, host: string): Promise<number> {
    server.maxConnections = CONNECTIONS_MAX;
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
      // On a machine without IPv6, the proxy listens on IPv4 only.
      const isAbsent = code === 'EADDRNOTAVAIL' || code === 'EAFNOSUPPORT';
      if (host.includes(':') && isAbsent) return port;
      throw error;
    }
    this.#servers.push(server);
    const address = server.address();
    return typeof address === 'object' && address !== null ? address.port : port;
  }

  /** `served` is the host name or address that this request's listener serves. */
  #route({ headers, url = '/' }: IncomingMessage, served: string | undefined): ReverseProxyRoute {
    const { machine, upstreams } = this.#options;
    const host = headers[':authority']?.toString() ?? headers.host;
    const former = machine?.formerHosts.find((name) => name === hostName(host ?? ''));
    const route = routeRequest(host, url, this.port, former ?? served);
    const isOfOther = route.kind === 'node' && !upstreams.some(({ name }) => name === route.name);
    return machine && isOfOther ? { kind: 'any', path: route.path } : route;
  }

  /** Replaces the forwarding headers that the client has sent, so that it cannot fake its IP address. */
  #setClientAddress({ headers, socket }: IncomingMessage): void {
    const before = this.#options.machine?.isBehindProxy && headers['x-forwarded-for'];
    for (const name of ['x-forwarded-for', 'x-forwarded-host', 'x-forwarded-proto', 'forwarded']) {
      delete headers[name];
    }
    if (before) headers['x-forwarded-for'] = `${before}, ${socket.remoteAddress}`;
  }

  /** If this machine cannot serve the request, returns a ready node of another machine and rewrites the request for that node. */
  async #rerouteToOtherMachine(
    request: IncomingMessage,
    route: ReverseProxyRoute,
  ): Promise<RemoteNode | undefined> {
    const { machine, upstreams } = this.#options;
    if (route.kind !== 'any' || upstreams.some(({ name }) => this.ready(name))) return undefined;
    // If no other node is ready either, for example without a Raft majority, the local node gets the request. It can
    // still help known devices to connect to each other.
    const node = await machine?.others?.readyNode().catch(() => undefined);
    if (node === undefined) return undefined;
    request.url = `${node.prefix}${route.path}`;
    request.headers[CLIENT_ADDRESS_HEADER] = request.socket.remoteAddress ?? '';
    return node;
  }

  async #forwardToOtherMachine(
    request: IncomingMessage,
    response: ServerResponse,
    { origin, agent }: RemoteNode,
  ): Promise<void> {
    const bodyFault = measureBody(request, bodyBytesMaxOf(request.url ?? '/'));
    try {
      await this.#proxy.web(request, response, { target: origin, agent });
    } catch {
      const fault = await bodyFault();
      if (fault) return refuseBody(request, response, fault);
      // The other machine has just stopped. The client will try again.
      this.#options.machine?.others?.forget();
      answerNotReady(response);
    }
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
    this.#setClientAddress(request);
    const { mailboxPort, machine } = this.#options;
    const address = machine?.isBehindProxy ? undefined : request.socket.remoteAddress;
    if (!this.#openRequests.admit(address, response)) return answerNotReady(response);
    setBodyFramingHeaders(request);
    const remote = machine?.others && (await this.#rerouteToOtherMachine(request, route));
    if (remote) return this.#forwardToOtherMachine(request, response, remote);
    if (mailboxPort !== undefined && (route.kind === 'any' || machine) && isMailboxPath(route.path))
      return this.#serveMailbox(request, response, mailboxPort);
    const bodyFault = measureBody(request, bodyBytesMaxOf(request.url ?? '/'));
    for (const upstream of this.#candidates(route)) {
      try {
        const target = `http://127.0.0.1:${upstream.port}`;
        await this.#proxy.web(request, response, { target, agent: this.#agent });
        return;
      } catch (error) {
        // Only a refused connection marks the node as not ready. A client can cause other failures, so the next probe
        // decides about those.
        if ((error as NodeJS.ErrnoException).code === 'ECONNREFUSED')
          this.#setReady(upstream.name, false);
        this.#probedMs = -Infinity;
        if (response.headersSent || !isRepeatable(request)) break;
      }
    }
    const fault = await bodyFault();
    if (fault) refuseBody(request, response, fault);
    else answerNotReady(response);
  }

  async #serveMailbox(
    request: IncomingMessage,
    response: ServerResponse,
    port: number,
  ): Promise<void> {
    // The proxy refuses an oversized body itself. The mailbox would just hang up, and so appear to be down.
    if (Number(request.headers['content-length']) > DISCARDED_BYTES_MAX) {
      if (request.httpVersionMajor < 2) response.setHeader('connection', 'close');
      return answerTooLarge(response);
    }
    const bodyFault = measureBody(request, bodyBytesMaxOf(request.url ?? '/'));
    try {
      await this.#proxy.web(request, response, {
        target: `http://127.0.0.1:${port}`,
        agent: this.#agent,
      });
    } catch {
      const fault = await bodyFault();
      if (fault) return refuseBody(request, response, fault);
      // The mailbox is down, which the launcher shows. Devices learn of it from the status 502.
      if (response.headersSent) response.destroy();
      else response.writeHead(502, { 'content-type': 'text/plain' }).end('The mailbox is down.\n');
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
    const upstream = await this.#firstReachableUpstream(route);
    request.url = route.kind === 'node' || route.kind === 'any' ? route.path : '/';
    this.#setClientAddress(request);
    setBodyFramingHeaders(request);
    const remote = await this.#rerouteToOtherMachine(request, route);
    const target = remote?.origin ?? (upstream && { host: '127.0.0.1', port: upstream.port });
    if (target === undefined) {
      socket.end('HTTP/1.1 503 Service Unavailable\r\ncontent-length: 0\r\n\r\n');
      socket.destroySoon();
      return;
    }
    const options = {
      xfwd: true,
      upgradeTimeout: UPGRADE_TIMEOUT_MS,
      ...(remote && { agent: remote.agent }),
    };
    try {
      const inner = await proxyUpgrade(target, request, socket, head, options);
      socket.once('close', () => inner.destroy());
    } catch {
      // Either the node's refusal has been forwarded, or the node has just died. The client retries.
      if (remote) this.#options.machine?.others?.forget();
      socket.destroySoon();
    }
  }

  /**
   * Returns the first candidate that accepts a connection. The connection is tested first, because a failed upgrade
   * cannot be repeated with another node.
   */
  async #firstReachableUpstream(route: ReverseProxyRoute): Promise<Upstream | undefined> {
    if (route.kind !== 'node' && route.kind !== 'any') return undefined;
    const candidates = this.#candidates(route);
    this.#roundRobinCounter += 1;
    const from = this.#roundRobinCounter % Math.max(1, candidates.length);
    for (const upstream of [...candidates.slice(from), ...candidates.slice(0, from)]) {
      if (await acceptsConnection(upstream.port)) return upstream;
      this.#setReady(upstream.name, false);
    }
    return undefined;
  }

  /**
   * Returns the named node, or else all ready nodes. If no node is ready, returns all nodes, because a node may have
   * become ready since the last probe.
   */
  #candidates(route: { readonly kind: 'any' } | { readonly kind: 'node'; readonly name: string }) {
    const { upstreams } = this.#options;
    if (route.kind === 'node') return upstreams.filter(({ name }) => name === route.name);
    const ready = upstreams.filter(({ name }) => this.#ready.has(name));
    return ready.length > 0 ? ready : upstreams;
  }

  async #probeAll(): Promise<void> {
    const { upstreams, mailboxPort, machine } = this.#options;
    const mailbox =
      mailboxPort === undefined ? [] : [{ name: MAILBOX_UPSTREAM, port: mailboxPort }];
    const all = [...upstreams, ...mailbox];
    const isDue = performance.now() - this.#probedMs >= (machine?.probeEveryMs ?? 0);
    if (!isDue && this.#ready.size === all.length) return;
    this.#probedMs = performance.now();
    await Promise.all(
      all.map(async ({ name, port }) => this.#setReady(name, await isReady(port, this.#agent))),
    );
  }

  #setReady(name: string, ready: boolean): void {
    if (this.#ready.has(name) === ready) return;
    if (ready) this.#ready.add(name);
    else this.#ready.delete(name);
    this.#options.changed?.();
  }
}

/** The probe uses node:http, because `fetch` would load a second HTTP client into this process. */
function isReady(port: number, agent: Agent): Promise<boolean> {
  const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
  return new Promise((resolve) => {
    get({ host: '127.0.0.1', port, path: '/readyz', agent, signal }, (response) => {
      resolve(response.resume().statusCode === 200);
    }).on('error', () => resolve(false));
  });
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

/**
 * Only GET and HEAD are retried with another node, because a request body can be forwarded only once. Rockpool's own
 * requests have no body, but other clients may send one.
 */
function isRepeatable(request: IncomingMessage): boolean {
  return request.method === 'GET' || request.method === 'HEAD';
}

function refuseBody(request: IncomingMessage, response: ServerResponse, fault: BodyFault): void {
  if (fault === 'tooLarge') answerTooLarge(response);
  else if (response.headersSent) response.destroy();
  else {
    if (request.httpVersionMajor < 2) response.setHeader('connection', 'close');
    response
      .writeHead(408, { 'content-type': 'text/plain' })
      .end('The upload has stalled. Send it again.\n');
  }
}

function answerTooLarge(response: ServerResponse): void {
  const { status, message } = new Refusal('tooLarge');
  if (response.headersSent) response.destroy();
  else response.writeHead(status, { 'content-type': 'text/plain' }).end(`${message}\n`);
}

function answerNotReady(response: ServerResponse): void {
  const headers = { 'content-type': 'text/html; charset=utf-8', 'retry-after': '1' };
  if (response.headersSent) response.destroy();
  else response.writeHead(503, headers).end(NO_NODE_PAGE);
}
