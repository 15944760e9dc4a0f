// Serves the WebSocket upgrade at /ws. The Origin header, the number of sockets and the rate limit are checked before
// the upgrade; a refusal is an HTTP answer with an error code.

import websocket, { type WebSocket } from '@fastify/websocket';
import { type ErrorCode, FRAME_BYTES_MAX } from '@rockpool/protocol';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { sendError } from '../http/error-answer.ts';
import { addressKey, type RateLimits } from '../limits/rate-limits.ts';
import type { Gateway } from './gateway.ts';
import { pacedUpgrades } from './paced-upgrades.ts';
import type { Session, SessionLog, SocketPort } from './session.ts';

/**
 * For larger messages the WebSocket library closes the connection with code 1009. The limit is above FRAME_BYTES_MAX,
 * so that a frame that is only a little too large gets Rockpool's own code, 4413.
 */
const PAYLOAD_BYTES_MAX = 2 * FRAME_BYTES_MAX;
/**
 * A proxy that does not know the nodes' names, such as an Ingress, sends /n/NAME/ws to any node. That node accepts the
 * socket even if it has another name: the client learns the real name from `hello`, and a refusal would only delay it.
 */
const PATHS = ['/ws', '/n/:name/ws'];

/** Accepts the sockets of third-party apps (`rockpool/room`). Unlike devices' sockets, they get no `Session`. */
export interface Apps {
  mayAccept(address: string): boolean;
  accept(
    socket: SocketPort,
    from: { readonly origin: string | undefined; readonly address: string },
  ): AcceptedApp;
}

export interface AcceptedApp {
  receive(message: Uint8Array): void;
  countFrame(): void;
  closed(): void;
}

export interface WebSocketRouteOptions {
  readonly gateway: Gateway;
  readonly apps: Apps;
  readonly limits: RateLimits;
  readonly origins: readonly string[];
  /** Returns the client's address. */
  addressOf(request: FastifyRequest): string;
  refused(code: string): void;
}

export async function websocketRoute(
  app: FastifyInstance,
  { gateway, apps, limits, origins, addressOf, refused }: WebSocketRouteOptions,
): Promise<void> {
  await app.register(websocket, {
    options: {
      server: pacedUpgrades(app.server),
      maxPayload: PAYLOAD_BYTES_MAX,
      perMessageDeflate: false,
      clientTracking: false,
      // Each socket delivers only one message per event-loop turn, so that a flood from one client does not keep the
      // others waiting.
      allowSynchronousEvents: false,
    },
    errorHandler: (error, socket, request) => {
      request.log.debug({ err: error }, 'the WebSocket of a client failed');
      socket.terminate();
    },
    // The gateway closes the sockets itself, after telling the clients where to reconnect.
    preClose: (done) => done(),
  });
  // The hook uses a callback instead of a promise, so that no other upgrade can run between counting the sockets and
  // adding the new socket.
  const mayOpen = (request: FastifyRequest, reply: FastifyReply, upgrade: () => void) => {
    const address = addressKey(addressOf(request));
    void refusal(request, address).then((code) => {
      if (code !== undefined) return refuse(reply, code);
      if (gateway.draining) return refuse(reply, 'CLUSTER_DRAINING');
      if (!(isOfApp(request) ? apps : gateway).mayAccept(address))
        return refuse(reply, 'LIMIT_SOCKETS');
      // Without this call, the connection would keep the unused HTTP response, and with it the request, in memory.
      if (request.ws) reply.raw.detachSocket(request.socket);
      upgrade();
    });
  };
  const refuse = (reply: FastifyReply, code: ErrorCode) => {
    refused(code);
    // Node closes the socket of a refused upgrade. Without this header a reverse proxy would try to reuse the closed
    // socket, and answer its next client with 502.
    void reply.header('connection', 'close');
    void sendError(reply, code);
  };
  const refusal = async (request: FastifyRequest, address: string) => {
    const { headers } = request;
    if (gateway.draining) return 'CLUSTER_DRAINING';
    if (isOfApp(request))
      return (await limits.consume('appSockets', address)) === undefined ? undefined : 'LIMIT_RATE';
    if (headers.origin === undefined || !origins.includes(headers.origin)) return 'AUTH_ORIGIN';
    return (await limits.consume('sockets', address)) === undefined ? undefined : 'LIMIT_RATE';
  };
  for (const path of PATHS) {
    app.get(path, { websocket: true, preValidation: mayOpen }, (socket, request) => {
      const { headers, query } = request;
      const address = addressKey(addressOf(request));
      if (isOfApp(request)) {
        serveApp(socket, apps.accept(socket, { origin: headers.origin, address }), app.log);
        return;
      }
      const session = gateway.accept(socket, headers.origin ?? '', address);
      serve(socket, session, gateway, app.log, versionOf(query));
    });
  }
}

/**
 * This function is outside the route's handler, because closures that live as long as the socket would keep the whole
 * upgrade request in memory.
 */
function serve(
  socket: WebSocket,
  session: Session,
  gateway: Gateway,
  log: SessionLog,
  version: number | undefined,
): void {
  // The plugin's error listener is replaced, because it would keep the upgrade request in memory.
  socket.removeAllListeners('error').on('error', (error) => {
    log.debug({ err: error }, 'the WebSocket of a client failed');
    socket.terminate();
  });
  socket.on('message', (data: Buffer | ArrayBuffer | Buffer[], binary) => {
    session.receive(asBytes(data), binary);
  });
  const count = () => session.countFrame();
  socket.on('ping', count).on('pong', count);
  socket.on('close', () => gateway.close(session));
  gateway.greet(session, version).catch((error: unknown) => {
    log.error({ err: error }, 'the hello frame could not be sent');
    session.end('INTERNAL');
  });
}

function serveApp(socket: WebSocket, own: AcceptedApp, log: SessionLog): void {
  socket.removeAllListeners('error').on('error', (error) => {
    log.debug({ err: error }, 'the WebSocket of an app failed');
    socket.terminate();
  });
  socket.on('message', (data: Buffer | ArrayBuffer | Buffer[]) => own.receive(asBytes(data)));
  const count = () => own.countFrame();
  socket.on('ping', count).on('pong', count);
  socket.on('close', () => own.closed());
}

/** Apps use the same paths as devices and differ only in the query, so that no reverse proxy needs another rule. */
function isOfApp({ query }: FastifyRequest): boolean {
  return typeof query === 'object' && query !== null && 'app' in query;
}

function versionOf(query: unknown): number | undefined {
  const isNamed = typeof query === 'object' && query !== null && 'version' in query;
  return isNamed ? Number(query.version) : undefined;
}

function asBytes(data: Buffer | ArrayBuffer | Buffer[]): Uint8Array {
  if (data instanceof ArrayBuffer) return new Uint8Array(data);
  return Array.isArray(data) ? Buffer.concat(data) : data;
}
