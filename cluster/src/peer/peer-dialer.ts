// This node's connection to one peer. Each node dials every other node and sends only on its own connections,
// so two connections never compete. The peer sends back hellos, which confirm that frames arrive, or a
// refusal.

import { connect, type TLSSocket } from 'node:tls';
import { backoffMs } from '@rockpool/async/backoff';
import { parseAddress } from '../format/address.ts';
import {
  type DecodedFrame,
  encodePeerFrame,
  FRAME_KIND,
  type FrameKind,
  type PeerFrame,
} from '../format/peer-frame.ts';
import { decodeHello, decodeRefusal, encodeHello } from '../format/peer-payload.ts';
import type { MemberNode } from '../meta/meta-records.ts';
import { NodeError } from '../node-error.ts';
import type { PeerError } from '../ports.ts';
import { FrameSocket } from './frame-socket.ts';
import type { HostFinder } from './host-finder.ts';
import { provenFingerprints } from './node-key.ts';
import type { PeerPorts } from './peer-ports.ts';
import { SilenceCounter } from './silence-counter.ts';

const RETRY_PAUSES = { firstMs: 50, maxMs: 1_000 };
/**
 * The system repeats a lost SYN after one second and then ever later, so a new attempt is faster than waiting
 * longer.
 */
const CONNECT_MS_MAX = 1_500;
/**
 * Failures are reset only after a connection that lasted this long, so that immediate refusals still cause
 * back-off.
 */
const STABLE_MS = 2_000;

export class PeerDialer {
  readonly nodeId: string;
  readonly #ports: PeerPorts;
  readonly #onChange: (isUp: boolean) => void;
  readonly #hosts: HostFinder;
  #socket: TLSSocket | undefined;
  #frames: FrameSocket | undefined;
  #timer: NodeJS.Timeout | undefined;
  #failures = 0;
  /** Where the peer was reached last. */
  #lastAddress: string | undefined;
  #error: PeerError | undefined;
  /** Why the current connection is failing. */
  #currentError: PeerError | undefined;
  /** The fingerprints that the peer proved on the current connection. */
  #keys: readonly string[] = [];
  #securedMs = 0;
  #sent = false;
  readonly #silence = new SilenceCounter();
  #stopped = false;

  constructor(
    nodeId: string,
    ports: PeerPorts,
    onChange: (isUp: boolean) => void,
    hosts: HostFinder,
  ) {
    this.nodeId = nodeId;
    this.#ports = ports;
    this.#onChange = onChange;
    this.#hosts = hosts;
  }

  get up(): boolean {
    return this.#frames !== undefined;
  }

  /** Why the last connection failed; cleared when a connection works. */
  get error(): PeerError | undefined {
    return this.#error;
  }

  /** Connects, unless a connection exists or is being made. */
  dial(): void {
    if (this.#stopped || this.#socket !== undefined) return;
    clearTimeout(this.#timer);
    const member = this.#ports.member(this.nodeId);
    const address = member && this.#nextAddress(member);
    const target = address === undefined ? undefined : parseAddress(address);
    if (member === undefined || target === undefined) {
      this.#error = 'noAddress';
      this.#retry();
      return;
    }
    const socket = connect({
      ...target,
      lookup: this.#hosts.lookup,
      key: this.#ports.key().key,
      cert: this.#ports.key().certificate,
      minVersion: 'TLSv1.3',
      // Certificates are self-signed; the fingerprint is checked after the handshake.
      rejectUnauthorized: false,
      checkServerIdentity: () => undefined,
    });
    this.#socket = socket;
    this.#currentError = undefined;
    socket.once('error', (error) => {
      this.#currentError ??= errorOf(error);
    });
    socket.setTimeout(CONNECT_MS_MAX, () => this.#giveUp('silent'));
    const frames = new FrameSocket(
      socket,
      (decoded) => this.#answered(decoded),
      () => this.#closed(),
    );
    socket.once('secureConnect', () => this.#secured(socket, frames, { member, address }));
  }

  /**
   * After a failure, the address that worked last has its turn too: the peer may have announced one that this node
   * cannot reach, or not yet. So has one at which it was found.
   */
  #nextAddress(member: MemberNode): string | undefined {
    const known = this.#ports.addressOf(member);
    const others = [this.#lastAddress, this.#ports.foundAt?.(this.nodeId)];
    const all = [...new Set([known, ...others.filter((address) => address !== undefined)])];
    return all[this.#failures % all.length];
  }

  /** The peer has just connected to this node: dial without back-off. */
  dialNow(): void {
    this.#failures = 0;
    this.dial();
  }

  send(kind: FrameKind, payload: Uint8Array): boolean {
    if (this.#frames === undefined) return false;
    this.#sent = true;
    return this.#frames.send(this.#frame(kind, payload));
  }

  /**
   * Sends a hello if nothing was sent since the last call, and closes a connection on which the peer is
   * silent or uses a key that was replaced.
   */
  keepAlive(): void {
    if (this.#frames === undefined) return;
    if (!this.#keys.some(this.#isListed)) {
      this.#giveUp('cut');
      return;
    }
    if (this.#silence.countRound()) {
      const node = this.#ports.member(this.nodeId)?.name;
      this.#ports.logger.info({ node }, 'a peer has stopped answering; reconnecting');
      this.#giveUp('silent');
      return;
    }
    if (!this.#sent) this.#hello();
    this.#sent = false;
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
    this.#socket?.destroy();
  }

  #secured(
    socket: TLSSocket,
    frames: FrameSocket,
    { member, address }: { readonly member: MemberNode; readonly address: string | undefined },
  ): void {
    this.#keys = provenFingerprints(socket, this.#isListed);
    if (!this.#keys.some(this.#isListed)) {
      this.#ports.logger.warn(
        { code: 'PEER_UNKNOWN_KEY', node: member.name, address },
        'the certificate of the node at this address differs from the one in the list of nodes',
      );
      this.#giveUp('otherKey');
      return;
    }
    socket.setTimeout(0);
    this.#securedMs = performance.now();
    this.#frames = frames;
    this.#lastAddress = address;
    this.#silence.reset();
    this.#hello();
    this.#onChange(true);
  }

  readonly #isListed = (key: string) => key === this.#ports.member(this.nodeId)?.fingerprint;

  #answered(decoded: DecodedFrame): void {
    if (decoded.ok && isHello(decoded.frame)) {
      this.#silence.reset();
      this.#error = undefined;
      return;
    }
    const isRefusal = decoded.ok && decoded.frame.kind === FRAME_KIND.refusal;
    const code = isRefusal ? decodeRefusal(decoded.frame.payload) : undefined;
    const isSecured = this.#frames !== undefined;
    this.#giveUp(code ?? 'cut');
    if (code === undefined || !isSecured) return;
    const node = this.#ports.member(this.nodeId)?.name;
    this.#ports.logger.error({ code, node }, 'a peer refused this node');
    if (code === 'PEER_INCARNATION' || code === 'MEMBER_HAS_LEFT') {
      this.#ports.onRefused(new NodeError(code, `Node ${node ?? this.nodeId} refused this node.`));
    }
  }

  #giveUp(error: PeerError): void {
    this.#currentError = error;
    this.#socket?.destroy();
  }

  #closed(): void {
    const wasUp = this.#frames !== undefined;
    this.#error = this.#currentError ?? 'cut';
    this.#socket = undefined;
    this.#frames = undefined;
    if (wasUp && performance.now() - this.#securedMs >= STABLE_MS) this.#failures = 0;
    this.#retry();
    if (wasUp) this.#onChange(false);
  }

  #retry(): void {
    if (this.#stopped) return;
    this.#failures += 1;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.dial(), backoffMs(RETRY_PAUSES, this.#failures));
  }

  #hello(): void {
    this.send(FRAME_KIND.hello, encodeHello(this.#ports.hello()));
  }

  #frame(kind: FrameKind, payload: Uint8Array): Uint8Array {
    return encodePeerFrame({ ...this.#ports.header(this.nodeId), kind, payload });
  }
}

function isHello({ kind, payload }: PeerFrame): boolean {
  return kind === FRAME_KIND.hello && decodeHello(payload) !== undefined;
}

/** Codes of getaddrinfo(3), connect(2) and the DNS resolver. */
const BY_CODE: Readonly<Record<string, PeerError>> = {
  ENOTFOUND: 'unknownName',
  EAI_AGAIN: 'unknownName',
  ENODATA: 'unknownName',
  ESERVFAIL: 'unknownName',
  EHOSTUNREACH: 'unreachable',
  ENETUNREACH: 'unreachable',
  ECONNREFUSED: 'nobodyListens',
  ETIMEDOUT: 'silent',
  ETIMEOUT: 'silent',
};

function errorOf({ code = '' }: NodeJS.ErrnoException): PeerError {
  return BY_CODE[code] ?? 'cut';
}
