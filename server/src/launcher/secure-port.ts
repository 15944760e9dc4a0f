// Serves the HTTPS port of the reverse proxy. Some networks allow no other port, so this port also accepts TURN, with
// or without TLS, and forwards it to the relay. The first byte of a connection tells the protocols apart (RFC 7983,
// section 7).

import type { EventEmitter } from 'node:events';
import type { Server as HttpServer } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import { createConnection, createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import type { KeyAndCertificate } from './certificate.ts';
import { LOOPBACK } from './free-ports.ts';

const STUN_FIRST_BYTE_MAX = 3;
const TLS_HANDSHAKE_BYTE = 22;
const FIRST_BYTE_TIMEOUT_MS = 30_000;
const STREAMS_MAX = 256;

export interface SecurePort {
  /** The caller must make the server listen. */
  readonly server: Server;
  useCertificate(certificate: KeyAndCertificate): void;
}

/**
 * Creates a port that passes all requests and upgrades to `http`, which must not listen itself. `relayPort` is a TCP
 * port on loopback.
 */
export function securePort(http: HttpServer, relayPort: number | undefined): SecurePort {
  const http2 = createHttp2Server({ settings: { maxConcurrentStreams: STREAMS_MAX } });
  http2.on('request', (request, response) =>
    (http as EventEmitter).emit('request', request, response),
  );
  http2.on('session', (session) => {
    session.setTimeout(http.keepAliveTimeout, () => session.destroy());
  });
  const tls = createTlsServer({
    // RFC 7443 defines `stun.turn`.
    ALPNProtocols: ['h2', 'http/1.1', 'stun.turn'],
    handshakeTimeout: FIRST_BYTE_TIMEOUT_MS,
  });
  tls.on('tlsClientError', (_error, socket) => socket.destroy());
  tls.on('secureConnection', (socket) => {
    if (socket.alpnProtocol === 'h2') return void http2.emit('connection', socket);
    forwardTurnOrElse(socket, relayPort, () => {
      http.emit('connection', socket);
      socket.resume();
    });
  });
  const server = createServer({ noDelay: true }, (socket) => {
    forwardTurnOrElse(socket, relayPort, () => tls.emit('connection', socket));
  });
  forwardLifecycle(server, http);
  return { server, useCertificate: (certificate) => tls.setSecureContext(certificate) };
}

/**
 * Redirects plain HTTP on an HTTPS port, because browsers try plain HTTP when somebody types an address with a port.
 * The `https` server must not listen itself.
 */
export function redirectingPlainHttp(https: Server, origin: string): Server {
  const server = createServer({ noDelay: true }, (socket) => {
    onFirstByte(socket, (byte) => {
      if (byte === TLS_HANDSHAKE_BYTE) return void https.emit('connection', socket);
      socket.resume();
      socket.end(
        `HTTP/1.1 307 Temporary Redirect\r\nlocation: ${origin}/\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`,
      );
      socket.destroySoon();
    });
  });
  return forwardLifecycle(server, https);
}

/**
 * Forwards the `listening` and `close` events to `http`, because Node enforces request timeouts only between these two
 * events.
 */
function forwardLifecycle(server: Server, http: Server): Server {
  return server.on('listening', () => http.emit('listening')).on('close', () => http.close());
}

/** Calls `then` while the socket is paused, with all its bytes still to be read. */
function onFirstByte(socket: Socket, then: (byte: number) => void): void {
  const timer = setTimeout(() => socket.destroy(), FIRST_BYTE_TIMEOUT_MS);
  socket.on('error', () => socket.destroy());
  socket.once('close', () => clearTimeout(timer));
  socket.once('data', (bytes: Buffer) => {
    clearTimeout(timer);
    socket.pause().unshift(bytes);
    then(bytes.readUInt8());
  });
}

function forwardTurnOrElse(
  socket: Socket,
  relayPort: number | undefined,
  otherwise: () => void,
): void {
  onFirstByte(socket, (byte) => {
    if (relayPort === undefined || byte > STUN_FIRST_BYTE_MAX) return otherwise();
    const relay = createConnection({ host: LOOPBACK, port: relayPort, noDelay: true });
    // A failure of the relay closes both sockets, and the client then tries its other ICE candidates.
    relay.on('error', () => socket.destroy());
    socket.once('close', () => relay.destroy());
    socket.pipe(relay).pipe(socket);
  });
}
