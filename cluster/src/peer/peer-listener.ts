// The listener for peer connections. A client must prove the key of a listed certificate, and every frame
// must name this cluster, that member and its current incarnation, and come from a store that has not lost
// data. Anything else is refused with a code and logged, and changes nothing.

import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import type { Address } from '../format/address.ts';
import {
  type DecodedFrame,
  encodePeerFrame,
  FRAME_KIND,
  type FrameKind,
  type PeerFrame,
} from '../format/peer-frame.ts';
import { encodeHello, encodeRefusal, type PeerRefusal } from '../format/peer-payload.ts';
import type { MemberNode } from '../meta/meta-records.ts';
import { NodeError } from '../node-error.ts';
import { PacedLog } from '../paced-log.ts';
import { FrameSocket } from './frame-socket.ts';
import { HandshakeFailures } from './handshake-failures.ts';
import { type NodeKey, provenFingerprints } from './node-key.ts';
import type { PeerPorts } from './peer-ports.ts';
import { SilenceCounter } from './silence-counter.ts';
import { validateFrame } from './validate-frame.ts';

/** The ALPN name separates join connections from those of members before any data is sent. */
export const JOIN_PROTOCOL = 'rockpool-join/1';
/** The same for those who have the cluster's secret. */
export const FORM_PROTOCOL = 'rockpool-form/1';
const HANDSHAKE_MS_MAX = 5_000;
/**
 * Connections without a finished handshake; above this limit the oldest is closed, so that nobody can block
 * the port.
 */
const HANDSHAKES_MAX = 64;
/** More than members and pending handshakes can need; reached only if closing takes long. */
const CONNECTIONS_MAX = 256;

export interface PeerListenerEvents {
  onFrame(frame: PeerFrame): void;
  /** The first frame of the member arrived on a new connection. */
  onUp(nodeId: string): void;
  onDown(nodeId: string): void;
}

interface Connection {
  readonly member: MemberNode;
  /** The fingerprints that the member proved. */
  readonly keys: readonly string[];
  readonly frames: FrameSocket;
  readonly silence: SilenceCounter;
}

export class PeerListener {
  readonly #ports: PeerPorts;
  readonly #listener: PeerListenerEvents;
  readonly #server: Server;
  readonly #log: PacedLog;
  readonly #failures = new HandshakeFailures();
  /** By error code. Codes are constants and never data from a client, so the map stays small. */
  readonly #refusals = new Map<string, number>();
  /** Every connection, including those in a handshake. */
  readonly #sockets = new Set<Socket>();
  /** Connections in a handshake by remote address and port, oldest first. */
  readonly #handshaking = new Map<string, Socket>();
  /** Connections of members; each member has at most one without a valid frame. */
  readonly #open = new Set<Connection>();
  /** The newest connection of each member that has carried a valid frame. */
  readonly #connections = new Map<string, Connection>();
  #key: NodeKey;
  #stopped = false;

  constructor(ports: PeerPorts, listener: PeerListenerEvents) {
    this.#ports = ports;
    this.#listener = listener;
    this.#log = new PacedLog(ports.logger);
    this.#key = ports.key();
    this.#server = createServer({
      ...secureContextOf(this.#key),
      requestCert: true,
      // Certificates are self-signed; the fingerprint is checked after the handshake has proved the key.
      rejectUnauthorized: false,
      handshakeTimeout: HANDSHAKE_MS_MAX,
      // Members connect without ALPN.
      ALPNProtocols: [JOIN_PROTOCOL, FORM_PROTOCOL],
    });
    this.#server.maxConnections = CONNECTIONS_MAX;
    // Before the listener that begins the handshake.
    this.#server.prependListener('connection', () => this.#useCurrentKey());
    this.#server.on('connection', (socket: Socket) => this.#connected(socket));
    this.#server.on('secureConnection', (socket) => this.#accept(socket));
    this.#server.on('tlsClientError', (error, socket) => {
      // The client closed the connection itself: a peer that restarted or redialled, or a port scan.
      if ('code' in error && error.code === 'ECONNRESET') {
        this.#trackFailure(socket);
        return;
      }
      this.#failed(socket, { reason: error.message }, 'a TLS handshake failed');
    });
  }

  /** Resolves with the listening port. Rejects with PEER_LISTEN_FAILED. */
  listen(address: Address): Promise<number> {
    return new Promise((resolve, reject) => {
      const failed = (error: Error) => {
        const where = `${address.host}:${address.port}`;
        reject(new NodeError('PEER_LISTEN_FAILED', where, { cause: error }));
      };
      this.#server.once('error', failed);
      const { host, port } = address;
      // Without a host, Node listens on both families where the system has both.
      this.#server.listen(host === '::' ? { port } : { host, port }, () => {
        this.#server.off('error', failed);
        this.#server.on('error', (error) => {
          this.#ports.logger.error({ reason: error.message }, 'the peer listener failed');
        });
        const bound = this.#server.address();
        resolve(typeof bound === 'object' && bound !== null ? bound.port : address.port);
      });
    });
  }

  isUp(nodeId: string): boolean {
    return this.#connections.has(nodeId);
  }

  /** Number of refusals since the start, by code. */
  get refusals(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#refusals);
  }

  /** The node is no longer a member: closes its connections. */
  drop(nodeId: string): void {
    for (const { member, frames } of this.#open) if (member.id === nodeId) frames.destroy();
  }

  /**
   * Replies to peers that sent something since the last call, and closes connections that are silent for too
   * long or use a key that was replaced.
   */
  keepAlive(): void {
    for (const { member, keys, frames, silence } of this.#open) {
      const isProven = this.#connections.get(member.id)?.frames === frames;
      if (isProven && silence.wasReset) {
        frames.send(this.#frame(member.id, FRAME_KIND.hello, encodeHello(this.#ports.hello())));
      }
      const isListed = keys.includes(this.#ports.member(member.id)?.fingerprint ?? '');
      if (silence.countRound() || !isListed) frames.destroy();
    }
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  #useCurrentKey(): void {
    if (this.#key === this.#ports.key()) return;
    this.#key = this.#ports.key();
    this.#server.setSecureContext(secureContextOf(this.#key));
  }

  #countRefusal(code: string): void {
    this.#refusals.set(code, (this.#refusals.get(code) ?? 0) + 1);
  }

  #connected(socket: Socket): void {
    this.#track(socket);
    const { remoteAddress } = socket;
    if (remoteAddress === undefined || this.#failures.isBlocked(remoteAddress, performance.now())) {
      socket.destroy();
      return;
    }
    const name = remoteOf(socket);
    this.#handshaking.set(name, socket);
    socket.once('close', () => {
      if (this.#handshaking.get(name) === socket) this.#handshaking.delete(name);
    });
    for (const [oldest, other] of this.#handshaking) {
      if (this.#handshaking.size <= HANDSHAKES_MAX) break;
      this.#handshaking.delete(oldest);
      other.destroy();
    }
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    if (this.#stopped) socket.destroy();
  }

  #accept(socket: TLSSocket): void {
    this.#track(socket);
    this.#handshaking.delete(remoteOf(socket));
    if (socket.alpnProtocol === JOIN_PROTOCOL || socket.alpnProtocol === FORM_PROTOCOL) {
      void this.#join(socket);
      return;
    }
    const keys = provenFingerprints(socket, (key) => {
      return (this.#ports.memberByFingerprint(key) ?? this.#ports.formerMember(key)) !== undefined;
    });
    const fingerprint = keys.at(-1);
    const member =
      fingerprint === undefined ? undefined : this.#ports.memberByFingerprint(fingerprint);
    if (member === undefined || member.id === this.#ports.self.id) {
      socket.on('error', () => socket.destroy());
      const former = fingerprint === undefined ? undefined : this.#ports.formerMember(fingerprint);
      if (former === undefined) {
        this.#failed(
          socket,
          { fingerprint },
          'refused a connection: no member has this certificate',
        );
      } else this.#refuseFormerMember(socket, former);
      return;
    }
    const frames: FrameSocket = new FrameSocket(
      socket,
      (decoded) => this.#decoded(decoded, connection),
      () => this.#closed(connection),
    );
    const connection: Connection = { member, keys, frames, silence: new SilenceCounter() };
    for (const other of this.#open) {
      const isUnproven = this.#connections.get(member.id) !== other;
      if (other.member.id === member.id && isUnproven) other.frames.destroy();
    }
    this.#open.add(connection);
  }

  async #join(socket: TLSSocket): Promise<void> {
    const { remoteAddress: from } = socket;
    const code =
      socket.alpnProtocol === FORM_PROTOCOL ? 'FORM_SECRET_REFUSED' : 'JOIN_TOKEN_REFUSED';
    if (await this.#ports.onJoining(socket)) return;
    this.#countRefusal(code);
    if (from !== undefined) this.#failures.count(from, performance.now());
  }

  /** Tells a node that was removed while it was offline that it has left. */
  #refuseFormerMember(socket: TLSSocket, nodeId: string): void {
    const { remoteAddress: from } = socket;
    if (from !== undefined) this.#failures.count(from, performance.now());
    const code = 'MEMBER_HAS_LEFT';
    this.#countRefusal(code);
    this.#log.warn(code, { code, node: nodeId, from }, 'refused a node that has left the cluster');
    const frames = new FrameSocket(
      socket,
      () => {},
      () => {},
    );
    frames.end(this.#frame(nodeId, FRAME_KIND.refusal, encodeRefusal(code)));
  }

  #trackFailure({ remoteAddress: from }: Socket): void {
    if (from !== undefined) this.#failures.count(from, performance.now());
  }

  #failed(socket: Socket, fields: object, message: string): void {
    const { remoteAddress: from } = socket;
    this.#trackFailure(socket);
    const code = 'PEER_UNKNOWN_KEY';
    this.#countRefusal(code);
    this.#log.warn(code, { code, from, ...fields }, message);
    socket.destroy();
  }

  #closed(connection: Connection): void {
    this.#open.delete(connection);
    const { id } = connection.member;
    if (this.#connections.get(id) !== connection) return;
    this.#connections.delete(id);
    this.#listener.onDown(id);
  }

  #decoded(decoded: DecodedFrame, connection: Connection): void {
    const { member } = connection;
    if (!decoded.ok) {
      this.#refuse(connection, 'PEER_FRAME_REFUSED', decoded.reason);
      return;
    }
    const { frame } = decoded;
    const refusal = validateFrame(frame, member, this.#ports);
    if (refusal !== undefined) {
      this.#refuse(connection, refusal.code, refusal.reason);
      return;
    }
    connection.silence.reset();
    const former = this.#connections.get(member.id);
    if (former !== connection) {
      this.#connections.set(member.id, connection);
      if (former !== undefined) {
        // Report the loss now: the close event of the old socket would arrive after the new connection is up.
        former.frames.destroy();
        this.#listener.onDown(member.id);
      }
      this.#listener.onUp(member.id);
    }
    this.#listener.onFrame(frame);
  }

  #refuse(connection: Connection, code: PeerRefusal, reason: string): void {
    const { id, name } = connection.member;
    this.#countRefusal(code);
    this.#log.warn(
      code,
      { code, node: name, reason },
      'refused a frame and closed the connection of a peer',
    );
    connection.frames.end(this.#frame(id, FRAME_KIND.refusal, encodeRefusal(code)));
  }

  #frame(receiver: string, kind: FrameKind, payload: Uint8Array): Uint8Array {
    return encodePeerFrame({ ...this.#ports.header(receiver), kind, payload });
  }
}

function secureContextOf({ key, certificate }: NodeKey) {
  return { key, cert: certificate, minVersion: 'TLSv1.3' } as const;
}

/** Identifies an open connection; the raw socket and its TLS socket have the same name. */
function remoteOf(socket: Socket): string {
  return `${socket.remoteAddress} ${socket.remotePort}`;
}
