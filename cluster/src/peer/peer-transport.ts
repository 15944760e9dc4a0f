// All connections between this node and the others. A peer counts as connected while frames can be sent in
// both directions. Each end of a connection must hear from the other regularly, otherwise the connection is
// closed: TCP alone would notice a broken path late, and retry ever more slowly.

import type { Cancel } from '@rockpool/storage';
import { SYSTEM_CLOCK } from '../driver/clock.ts';
import type { Address } from '../format/address.ts';
import { FRAME_KIND, type FrameKind, type PeerFrame } from '../format/peer-frame.ts';
import { decodeHello } from '../format/peer-payload.ts';
import type { PeerError } from '../ports.ts';
import { HostFinder } from './host-finder.ts';
import { PeerDialer } from './peer-dialer.ts';
import { PeerListener, type PeerListenerEvents } from './peer-listener.ts';
import type { PeerPorts } from './peer-ports.ts';

/**
 * Interval of keepalives. A connection is closed after more than SILENT_ROUNDS_MAX rounds without one: within
 * 1.6 to 2 s.
 */
const KEEP_ALIVE_MS = 400;

export type Listener = Pick<
  PeerListener,
  'listen' | 'isUp' | 'refusals' | 'keepAlive' | 'drop' | 'stop'
>;
export type Dialer = Pick<
  PeerDialer,
  'up' | 'error' | 'dial' | 'dialNow' | 'send' | 'keepAlive' | 'stop'
>;

/** Creates connections and timers; replaced in simulations. */
export interface ConnectionFactory {
  listener(ports: PeerPorts, events: PeerListenerEvents): Listener;
  dialer(nodeId: string, ports: PeerPorts, onChange: (isUp: boolean) => void): Dialer;
  every(intervalMs: number, run: () => void): Cancel;
}

/** Real connections, with TLS. */
export function tlsConnections(hosts = new HostFinder()): ConnectionFactory {
  return {
    listener: (ports, events) => new PeerListener(ports, events),
    dialer: (nodeId, ports, onChange) => new PeerDialer(nodeId, ports, onChange, hosts),
    every: SYSTEM_CLOCK.every,
  };
}

export class PeerTransport {
  readonly #ports: PeerPorts;
  readonly #factory: ConnectionFactory;
  readonly #listener: Listener;
  readonly #dialers = new Map<string, Dialer>();
  readonly #connected = new Set<string>();
  #isStarted = false;
  #stopKeepAlive: Cancel | undefined;

  constructor(ports: PeerPorts, factory: ConnectionFactory = tlsConnections()) {
    this.#ports = ports;
    this.#factory = factory;
    this.#listener = factory.listener(ports, {
      onFrame: (frame) => this.#received(frame),
      onUp: (nodeId) => {
        this.#dialers.get(nodeId)?.dialNow();
        this.#changed(nodeId, true);
      },
      onDown: (nodeId) => this.#changed(nodeId, false),
    });
  }

  /** Resolves with the listening port. */
  async start(listen: Address): Promise<number> {
    const port = await this.#listener.listen(listen);
    this.#isStarted = true;
    this.membersChanged();
    return port;
  }

  /** Connects to new members, and closes the connections of removed ones. */
  membersChanged(): void {
    if (!this.#isStarted) return;
    const { members, self } = this.#ports;
    const listed = new Set(members().map(({ id }) => id));
    for (const id of listed) {
      if (id === self.id || this.#dialers.has(id)) continue;
      const dialer = this.#factory.dialer(id, this.#ports, (isUp) => this.#changed(id, isUp));
      this.#dialers.set(id, dialer);
      // A node that has never had a peer need not wake for this.
      this.#stopKeepAlive ??= this.#factory.every(KEEP_ALIVE_MS, () => this.#keepAlive());
      dialer.dial();
    }
    for (const [id, dialer] of this.#dialers) {
      if (listed.has(id)) continue;
      this.#dialers.delete(id);
      dialer.stop();
      this.#listener.drop(id);
      this.#changed(id, false);
    }
  }

  /** Closes the peer's connection to this node. The peer makes a new one. */
  reconnect(nodeId: string): void {
    this.#listener.drop(nodeId);
  }

  /** Number of refusals by the peer port since the start, by code. */
  get refusals(): Readonly<Record<string, number>> {
    return this.#listener.refusals;
  }

  isConnected(nodeId: string): boolean {
    return this.#connected.has(nodeId);
  }

  /** Why the peer is not connected; undefined if it is. */
  errorWith(nodeId: string): PeerError | undefined {
    if (this.isConnected(nodeId)) return undefined;
    const dialer = this.#dialers.get(nodeId);
    return dialer?.error ?? (dialer?.up ? 'oneWay' : undefined);
  }

  /** False when the peer is not connected or its queue is full. */
  send(nodeId: string, kind: FrameKind, payload: Uint8Array): boolean {
    return this.#dialers.get(nodeId)?.send(kind, payload) ?? false;
  }

  async stop(): Promise<void> {
    this.#isStarted = false;
    this.#stopKeepAlive?.();
    for (const dialer of this.#dialers.values()) dialer.stop();
    await this.#listener.stop();
  }

  #received(frame: PeerFrame): void {
    const hello = frame.kind === FRAME_KIND.hello ? decodeHello(frame.payload) : undefined;
    if (hello === undefined) this.#ports.onFrame(frame);
    else this.#ports.onHello(frame.sender, hello);
  }

  #keepAlive(): void {
    for (const dialer of this.#dialers.values()) dialer.keepAlive();
    this.#listener.keepAlive();
  }

  #changed(nodeId: string, isUp: boolean): void {
    const isConnected = this.#listener.isUp(nodeId) && this.#dialers.get(nodeId)?.up === true;
    const wasConnected = this.#connected.has(nodeId);
    if (isConnected) this.#connected.add(nodeId);
    else this.#connected.delete(nodeId);
    // Report the loss even if the peer did not count as connected: frames may have been sent on this
    // connection.
    if (!isUp) this.#ports.onLost(nodeId);
    if (isConnected !== wasConnected) this.#ports.onPeerChange(nodeId);
  }
}
