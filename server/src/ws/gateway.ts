// Manages all client sockets of this node: it sends hello frames and heartbeats, enforces time limits, and closes the sockets when the
// node stops.

import { randomBytes } from 'node:crypto';
import { type Ref, type ServerFrame, WIRE_VERSION } from '@rockpool/protocol';
import { ACCOUNTS_CLUSTER_VERSION } from '../directory/apply-account.ts';
import { PacedQueue } from '../limits/paced-queue.ts';
import type { Pairings } from '../pairing/pairings.ts';
import type { SignalingHub } from '../signaling/signaling-hub.ts';
import {
  type Route,
  Session,
  type SessionCounters,
  type SessionLog,
  type SocketPort,
} from './session.ts';

/** These two limits bound the open client sockets at one node, in total and per client address. */
const SOCKETS_MAX = 50_000;
const SOCKETS_PER_ADDRESS_MAX = 500;
/**
 * A socket may stay open this long without authentication, which is longer than the 2 minutes that browsers allow for a
 * passkey prompt.
 */
export const AUTH_TIMEOUT_MS = 180_000;
/** A socket that stays silent between two heartbeats is closed. */
export const HEARTBEAT_MS = 15_000;
export const SWEEP_MS = 5000;
const DAY_MS = 24 * 3600 * 1000;

type Hello = Extract<ServerFrame, { type: 'hello' }>;

export interface GatewayPorts {
  readonly hub: SignalingHub;
  readonly pairings: Pairings;
  readonly route: Route;
  readonly log: SessionLog;
  readonly counters: SessionCounters;
  /** Resolves with the fields of the hello frame that are the same for all sockets. */
  hello(): Promise<Omit<Hello, 'type' | 'version' | 'nonce' | 'time'>>;
  clusterVersion(): number;
  /** Returns the names of the other nodes that are up. */
  otherNodes(): readonly string[];
  deviceActive(session: Session): Promise<boolean>;
  /** Records that the account is in use today. */
  trackUse(user: Ref): Promise<void>;
  /** Returns the wall-clock time in milliseconds. */
  nowMs(): number;
  readonly monotonicMs?: () => number;
}

export class Gateway {
  readonly #ports: GatewayPorts;
  readonly #sessions = new Set<Session>();
  readonly #byAddress = new Map<string, number>();
  readonly #sweeps: PacedQueue;
  #isSweeping = false;
  #timer: NodeJS.Timeout | undefined;
  #heartbeatAtMs = 0;
  #draining = false;
  #isTrackingUses = false;

  constructor(ports: GatewayPorts) {
    this.#ports = ports;
    this.#sweeps = new PacedQueue(ports.monotonicMs);
  }

  start(): void {
    this.#heartbeatAtMs = this.#ports.nowMs();
    this.#timer = setInterval(() => this.sweep(), SWEEP_MS).unref();
  }

  get draining(): boolean {
    return this.#draining;
  }

  /** Returns whether one more socket from this address is allowed. */
  mayAccept(address: string): boolean {
    const own = this.#byAddress.get(address) ?? 0;
    return this.#sessions.size < SOCKETS_MAX && own < SOCKETS_PER_ADDRESS_MAX;
  }

  counts(): { readonly anonymous: number; readonly device: number } {
    let device = 0;
    for (const { state } of this.#sessions) if (state.device !== undefined) device += 1;
    return { anonymous: this.#sessions.size - device, device };
  }

  accept(socket: SocketPort, origin: string, address: string): Session {
    const { route, log, counters, nowMs } = this.#ports;
    // The Buffer is copied into a plain Uint8Array on the JavaScript heap, which takes half the memory.
    const nonce = new Uint8Array(randomBytes(32));
    const from = { origin, address, nonce, openedAtMs: nowMs() };
    const session = new Session(socket, from, route, log, counters);
    this.#sessions.add(session);
    this.#byAddress.set(address, (this.#byAddress.get(address) ?? 0) + 1);
    return session;
  }

  /**
   * `version` is the wire version that the client has named, if any. Even a client that is refused gets `hello`, from
   * which it learns which side must update.
   */
  async greet(session: Session, version = WIRE_VERSION): Promise<void> {
    const { moved, ...shared } = await this.#ports.hello();
    const { nonce, origin } = session.from;
    const own = { version: WIRE_VERSION, nonce, time: this.#ports.nowMs() };
    const isFormer = moved !== undefined && moved !== origin && shared.phone !== origin;
    session.send({ type: 'hello', ...own, ...shared, ...(isFormer && { moved }) });
    if (version !== WIRE_VERSION) session.end('PROTOCOL_VERSION');
  }

  close(session: Session): void {
    session.closed();
    if (!this.#sessions.delete(session)) return;
    const { address } = session.from;
    const remaining = (this.#byAddress.get(address) ?? 1) - 1;
    if (remaining > 0) this.#byAddress.set(address, remaining);
    else this.#byAddress.delete(address);
    this.#ports.pairings.leave(session);
    if (session.state.device !== undefined) this.#ports.hub.detach(session);
    this.#ports.hub.anonymousSessions.remove(session);
  }

  /** Closes sockets that did not authenticate in time, whose device has expired, or that no longer answer. */
  sweep(): void {
    if (!this.#isSweeping) this.#sweeps.add(this.#sweepSteps());
  }

  *#sweepSteps(): Generator<undefined> {
    this.#isSweeping = true;
    const nowMs = this.#ports.nowMs();
    const heartbeat = nowMs - this.#heartbeatAtMs >= HEARTBEAT_MS;
    if (heartbeat) this.#heartbeatAtMs = nowMs;
    for (const session of [...this.#sessions]) {
      const { device } = session.state;
      if (device === undefined && this.#isAuthOverdue(session, nowMs)) {
        session.end('AUTH_REQUIRED');
      } else if (device !== undefined && device.entry.expiry <= nowMs) {
        void this.#endExpired(session);
      }
      if (heartbeat) session.heartbeat();
      yield;
    }
    this.#isSweeping = false;
    void this.#trackUses(Math.floor(nowMs / DAY_MS));
  }

  /** Tells every client which other nodes it can use, and closes its socket. */
  drain(): void {
    this.#draining = true;
    clearInterval(this.#timer);
    this.#timer = undefined;
    const to = this.#ports.otherNodes();
    for (const session of this.#sessions) {
      session.send({ type: 'drain', to });
      session.end('CLUSTER_DRAINING');
    }
  }

  /**
   * Asks clients to reconnect to this node. They then read the cluster's time and keys again, and retry the requests
   * that were refused because the cluster version was too low.
   */
  greetAnew(ownName: string): void {
    for (const session of this.#sessions) session.send({ type: 'drain', to: [ownName] });
  }

  /** Asks clients to connect to any ready node. */
  sendToReverseProxy(): void {
    this.#sweeps.add(this.#forEach((session) => session.send({ type: 'drain', to: [] })));
  }

  /**
   * Pings all sockets after this machine was cut off, because it may have missed that clients left. Sockets that do not
   * answer before the next sweep are closed.
   */
  checkSockets(): void {
    this.#sweeps.add(this.#forEach((session) => session.ping()));
    this.#heartbeatAtMs = Number.NEGATIVE_INFINITY;
    this.#timer?.refresh();
  }

  *#forEach(step: (session: Session) => void): Generator<undefined> {
    for (const session of [...this.#sessions]) {
      step(session);
      yield;
    }
  }

  /** Returns whether the time for authentication is over. A new device that is being paired has a different time limit. */
  #isAuthOverdue(session: Session, nowMs: number): boolean {
    const late = nowMs - session.from.openedAtMs > AUTH_TIMEOUT_MS;
    return late && !this.#ports.pairings.has(session);
  }

  /**
   * Records the accounts in use one at a time, so that the first minutes of a day do not flood the Raft log. After a
   * failure, the next sweep continues.
   */
  async #trackUses(day: number): Promise<void> {
    if (this.#isTrackingUses || this.#ports.clusterVersion() < ACCOUNTS_CLUSTER_VERSION) return;
    this.#isTrackingUses = true;
    try {
      for (const session of this.#sessions) {
        if (session.state.device === undefined || session.usedDay === day) continue;
        await this.#ports.trackUse(session.user);
        session.usedDay = day;
      }
    } catch (error) {
      this.#ports.log.debug({ err: error }, 'could not store that an account is in use');
    } finally {
      this.#isTrackingUses = false;
    }
  }

  // The device is checked again, because the session's expiry was read at authentication and the device may have
  // extended it since.
  async #endExpired(session: Session): Promise<void> {
    try {
      if (!(await this.#ports.deviceActive(session))) session.end('AUTH_DEVICE_UNKNOWN');
    } catch (error) {
      this.#ports.log.error(
        { err: error },
        'could not check whether the device of a socket is still active',
      );
      session.end('INTERNAL');
    }
  }
}
