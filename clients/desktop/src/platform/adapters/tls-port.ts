// Opens TLS 1.3 connections between two agents. The listening side draws a pre-shared key for each attempt, so there
// are no certificates, and a stranger's handshake fails. A port is open only while a connection is expected.

import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, isIP, type Socket } from 'node:net';
import { connect, createServer, type Server, type TLSSocket } from 'node:tls';
import type { DirectPort, DirectSocket } from '@rockpool/client-core';
import { BatchedSocket } from './tls-socket.ts';

/** A pre-shared key needs a cipher suite with SHA-256. */
const TLS = {
  minVersion: 'TLSv1.3',
  ciphers: 'TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256',
} as const;
/**
 * These limits cap the unfinished handshakes on one port, in total and per address. An agent opens up to seven
 * connections at once for a pool.
 */
const HANDSHAKES_MAX = 128;
export const HANDSHAKES_PER_ADDRESS_MAX = 32;
const HANDSHAKE_TIMEOUT_MS = 5_000;

export interface TlsSettings {
  /** Port 0 means any free port. */
  readonly port: number;
  /**
   * By default the listener uses all addresses, because the two ends of a WebRTC connection may have selected different
   * addresses, such as IPv4 and IPv6.
   */
  readonly host?: string;
  readonly handshakeTimeoutMs?: number;
}

type OnSocket = (socket: DirectSocket) => void;

export function tlsPort(settings: TlsSettings): DirectPort {
  let shared: Listener | undefined;
  return {
    async listen(key, onSocket) {
      shared ??= new Listener(settings);
      const listener = shared;
      const identity = identityOf(key);
      listener.expected.set(identity, { key, onSocket });
      const close = () => {
        if (!listener.expected.delete(identity) || listener.expected.size > 0) return;
        shared = undefined;
        listener.close();
      };
      const port = await listener.port;
      if (port !== undefined) return { port, close };
      close();
      return undefined;
    },
    dial({ address, port, key }, onSocket) {
      // Only IP addresses are accepted, because a host name would cause a DNS query.
      if (isIP(address) === 0) return () => {};
      let isHandedOver = false;
      const socket = connect({
        ...TLS,
        host: address,
        port,
        pskCallback: () => ({ psk: key, identity: identityOf(key) }),
        checkServerIdentity: () => undefined,
      });
      socket.on('error', () => {});
      socket.once('secureConnect', () => {
        // `isSessionReused` proves that the pre-shared key was used, because a handshake with a certificate does not
        // count as a resumed session.
        isHandedOver = socket.isSessionReused();
        if (isHandedOver) onSocket(new BatchedSocket(socket));
        else socket.destroy();
      });
      return () => void (isHandedOver || socket.destroy());
    },
  };
}

class Listener {
  readonly expected = new Map<string, { readonly key: Uint8Array; readonly onSocket: OnSocket }>();
  /** Resolves to undefined if the port cannot be opened. */
  readonly port: Promise<number | undefined>;
  readonly #server: Server;
  readonly #identities = new WeakMap<TLSSocket, string>();
  /** The map has the sockets that have not finished the handshake, keyed by remote address and port. */
  readonly #pendingHandshakes = new Map<
    string,
    { readonly address: string; readonly socket: Socket }
  >();

  constructor({ host, port, handshakeTimeoutMs = HANDSHAKE_TIMEOUT_MS }: TlsSettings) {
    const server = createServer({
      ...TLS,
      pskCallback: (socket, identity) => {
        this.#identities.set(socket, identity);
        return this.expected.get(identity)?.key ?? null;
      },
    });
    this.#server = server;
    server.on('connection', (socket: Socket) => this.#admit(socket, handshakeTimeoutMs));
    server.on('secureConnection', (socket) => this.#handOver(socket));
    server.on('tlsClientError', (_error, socket) => socket.destroy());
    server.on('error', () => {});
    server.listen({ port, ...(host === undefined ? {} : { host }) });
    this.port = once(server, 'listening').then(
      () => (server.address() as AddressInfo | null)?.port,
      () => undefined,
    );
  }

  /** Stops listening. Sockets that were already handed to the engine stay open. */
  close(): void {
    this.#server.close();
    for (const { socket } of this.#pendingHandshakes.values()) socket.destroy();
  }

  #admit(socket: Socket, timeoutMs: number): void {
    const address = socket.remoteAddress ?? '';
    const fromThere = [...this.#pendingHandshakes.values()].filter(
      (other) => other.address === address,
    );
    if (
      this.#pendingHandshakes.size >= HANDSHAKES_MAX ||
      fromThere.length >= HANDSHAKES_PER_ADDRESS_MAX
    ) {
      socket.destroy();
      return;
    }
    const name = nameOf(socket);
    const entry = { address, socket };
    const isUnknown = () => this.#pendingHandshakes.get(name) === entry;
    this.#pendingHandshakes.set(name, entry);
    // A separate timer is used, because every byte would restart the socket's own timeout.
    const timer = setTimeout(() => isUnknown() && socket.destroy(), timeoutMs).unref();
    socket.once('close', () => {
      clearTimeout(timer);
      if (isUnknown()) this.#pendingHandshakes.delete(name);
    });
  }

  #handOver(socket: TLSSocket): void {
    socket.on('error', () => {});
    this.#pendingHandshakes.delete(nameOf(socket));
    const expected = this.expected.get(this.#identities.get(socket) ?? '');
    if (expected === undefined) socket.destroy();
    else expected.onSocket(new BatchedSocket(socket));
  }
}

/** [EXT-3] The PSK identity is the hash of the key, because anybody on the path can read the identity in the handshake. */
function identityOf(key: Uint8Array): string {
  return createHash('sha256').update(key).digest('hex');
}

function nameOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
