// Opens the WebRTC connection to one device in one pool, and tries again until it works. The device with the higher id sends the
// first offer; the other one asks for it with `restart`. A new connection replaces an old one only after it is
// authenticated, so that neither a forged nor a lost signal can end a working connection.

import { backoffMs } from '@rockpool/async/backoff';
import { SerialQueue } from '@rockpool/async/serial-queue';
import {
  type Bytes,
  equalBytes,
  type Head,
  type PeerSignal,
  type Ref,
  type RelayFault,
  type SignedDescription,
  toHex,
} from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { PathError } from '../../view/pool.ts';
import {
  ANSWER_TIMEOUT_FIRST_MS,
  CONNECT_RETRY_FIRST_MS,
  CONNECT_RETRY_MAX_MS,
  CONNECT_TIMEOUT_MS,
  DIRECT_RETRY_MAX_MS,
} from '../limits.ts';
import { error } from '../paths/path-error.ts';
import { DeviceConnection } from './device-connection.ts';
import type { MeshDeps, MeshDevice, MeshSelf } from './mesh-deps.ts';
import type { MinuteLimit } from './minute-limit.ts';
import type { PeerHandlers } from './peer.ts';
import type { RecentIds } from './recent-ids.ts';
import { relayTo, type Score } from './scores.ts';
import { decodeSignal, encryptSignal, signalInfo, verifyDescription } from './signal-proof.ts';
import type { Route, SignalRoutes } from './signal-routes.ts';
import { SuspectedRelays } from './suspects.ts';

export interface DirectAttemptsDeps {
  readonly mesh: MeshDeps;
  readonly pool: Ref;
  readonly self: MeshSelf;
  readonly remote: MeshDevice;
  readonly score: Score;
  readonly routes: SignalRoutes;
  readonly usedIds: RecentIds;
  readonly offerLimit: MinuteLimit;
  hasCircuit(): boolean;
  onAuthenticated(connection: DeviceConnection, head: Head): PeerHandlers;
  onChanged(): void;
  /** Called when the pause after a failed attempt is over. */
  onRetry(): void;
}

/** A connection attempt must be at least this old before it may be restarted. */
const RESTART_AFTER_MS = 4_000;
/** After this many unanswered `restart` signals, the missing answer is shown as an error. */
const UNANSWERED_RESTARTS_MAX = 3;
const NATIVE_DEVICE_KINDS: readonly MeshDevice['kind'][] = ['desktop', 'anchor'];

export class DirectAttempts {
  active: DeviceConnection | undefined;
  pending: DeviceConnection | undefined;
  /** The reason why the last connection attempt failed. */
  error: PathError | undefined;
  /** True if an attempt has failed since the last successful connection. */
  hasFailed = false;
  readonly isInitiator: boolean;
  readonly #deps: DirectAttemptsDeps;
  readonly #suspects: SuspectedRelays;
  readonly #movedMs: number[] = [];
  #attempt = 0;
  /** The number of consecutive attempts without an answer, including the current attempt. */
  #unansweredAttempts = 0;
  /** All signals of an attempt take one route, so that no ICE candidate overtakes its session description. */
  #route: { readonly way: Route; readonly sinceMs: number } | undefined;
  readonly #sends = new SerialQueue();
  #cancelRetry: (() => void) | undefined;
  #isClosed = false;
  #lastRelayFault: RelayFault | undefined;

  constructor(deps: DirectAttemptsDeps) {
    this.#deps = deps;
    this.#suspects = new SuspectedRelays(deps.mesh.platform.clock, toHex(deps.remote.device));
    this.isInitiator = toHex(deps.self.device) > toHex(deps.remote.device);
  }

  /** True if the current attempt's signals travel through other members instead of the servers. */
  get isIntroducedByPeer(): boolean {
    return this.#route !== undefined && this.#route.way !== 'server';
  }

  /**
   * Begins an attempt, unless a connection exists, an attempt is running or a retry is scheduled. Returns true if an
   * attempt was begun.
   */
  connectIfIdle(): boolean {
    if (this.active || this.pending || this.#cancelRetry) return false;
    this.#connect();
    return true;
  }

  /**
   * After a network change, restarts ICE between two browsers, replaces a connection that involves a native program,
   * and retries a failed attempt at once.
   */
  networkChanged(): void {
    const before = this.active;
    this.#route = undefined;
    // This resets the limit on moves to TLS, because the new network may not cut TLS sockets as the old one did.
    this.#movedMs.length = 0;
    before?.networkChanged();
    this.#attempt = 0;
    this.hasFailed = false;
    this.#endPause();
    // The signals go through a server. While the other device thinks that the old connection is open, it ignores a
    // `restart` signal that another member forwards.
    if (before?.closed) this.#connect('server');
  }

  /** Gives a relayed connection the new relay credentials before the old ones expire. */
  renewRelay(): void {
    if (this.active?.relayed === true && !this.active.renew()) this.#connect();
  }

  close(): void {
    this.#isClosed = true;
    this.#endPause();
    this.pending?.close();
    this.active?.close();
  }

  /** Decrypts and handles a signal. `back` is the route back to the signal's sender. */
  async onSignal(body: Bytes, back: Route): Promise<void> {
    const { pool, self, remote } = this.#deps;
    const plain = await self.open(body, signalInfo(pool[1], remote.device, self.device));
    const signal = plain && decodeSignal(plain, pool[1]);
    if (!signal?.ok || this.#isClosed) return;
    const { value } = signal;
    if (value.type === 'description') await this.#onDescription(value, back);
    else if (value.type === 'restart') this.#onRestart(back);
    else this.#withId(value.connection)?.onRemoteCandidate(value.candidate, value.mid);
  }

  #connect(way?: Route): void {
    const { mesh, pool } = this.#deps;
    if (mesh.lacksRelay) this.error = error('noRelay');
    if (mesh.paths() === undefined) return;
    this.#beginAttempt(way);
    if (this.isInitiator) {
      this.#open(mesh.platform.random.bytes(16));
      return;
    }
    void this.#send({ type: 'restart', pool: pool[1], connection: new Uint8Array(16) });
    if (this.#attempt >= UNANSWERED_RESTARTS_MAX) this.error ??= error('noAnswer');
    this.#retryLater();
  }

  /**
   * Chooses the route for a new attempt's signals. It prefers `back`, the route on which a `restart` signal arrived,
   * unless the last attempt was signalled through another member and got no answer.
   */
  #beginAttempt(back: Route | undefined): void {
    const { routes, remote } = this.#deps;
    const last = this.#route?.way ?? 'server';
    const isLastLost = this.#unansweredAttempts > 0;
    if (isLastLost && last !== 'server' && last.first.device !== toHex(remote.device))
      this.#suspects.add(last.first);
    this.hasFailed ||= isLastLost;
    const isTrusted = back === 'server' || !isLastLost || last === 'server';
    this.#useRoute(
      (isTrusted ? back : undefined) ?? routes.choose(remote.device, this.#unansweredAttempts),
    );
    this.#unansweredAttempts++;
  }

  #useRoute(way: Route): Route {
    this.#route = { way, sinceMs: this.#nowMs() };
    return way;
  }

  #open(connection: Bytes): DeviceConnection | undefined {
    const { mesh, pool, self, remote, score } = this.#deps;
    const paths = mesh.paths();
    if (paths === undefined || this.#isClosed) return undefined;
    const before = this.pending;
    const parties = {
      pool: pool[1],
      self: self.device,
      remote: remote.device,
      remoteUser: remote.user[1],
      remotePoint: remote.sign,
      connection,
      initiator: this.isInitiator,
    };
    const isRemoteProgram = NATIVE_DEVICE_KINDS.includes(remote.kind);
    const deps = {
      platform: mesh.platform,
      score,
      isBetweenPrograms: mesh.platform.direct !== undefined && isRemoteProgram,
      canRestartIce: !isRemoteProgram && !NATIVE_DEVICE_KINDS.includes(mesh.platform.deviceKind),
      movedMs: this.#movedMs,
      sign: (message: Bytes) => self.sign(message),
      poolHead: () => mesh.poolHead(pool),
      paths: () => mesh.paths(),
      answerTimeoutMs: ANSWER_TIMEOUT_FIRST_MS * 2 ** Math.max(0, this.#unansweredAttempts - 1),
      sendSignal: (signal: PeerSignal) => this.#send(signal),
      onAuthenticated: (opened: DeviceConnection, head: Head) =>
        this.#onAuthenticated(opened, head),
      onClosed: (closed: DeviceConnection) => this.#onClosed(closed),
      onPathChanged: () => this.#deps.onChanged(),
      onStalled: () => void (this.pending ?? this.#connect()),
    };
    try {
      this.pending = new DeviceConnection(parties, deps, paths);
    } catch (cause) {
      logOf(this.#deps.mesh.platform, 'mesh').warn(
        'A WebRTC connection could not be created.',
        cause,
      );
      // Chromium allows 500 connections and counts closed connections until they are garbage-collected, so a later
      // attempt may succeed.
      this.#retryLater();
      return undefined;
    }
    before?.close();
    return this.pending;
  }

  #onAuthenticated(connection: DeviceConnection, head: Head): PeerHandlers {
    const before = this.active;
    this.active = connection;
    if (this.pending === connection) this.pending = undefined;
    this.#attempt = 0;
    this.#route = undefined;
    this.error = undefined;
    this.hasFailed = false;
    this.#lastRelayFault = undefined;
    this.#endPause();
    before?.close();
    return this.#deps.onAuthenticated(connection, head);
  }

  #onClosed(connection: DeviceConnection): void {
    this.#deps.usedIds.add(connection.parties.connection);
    if (this.pending === connection) {
      this.pending = undefined;
      this.error = connection.error ?? this.error;
      this.hasFailed = this.active === undefined;
      this.#trackFailure(connection.relayFault);
    } else if (this.active === connection) {
      this.active = undefined;
      this.error = undefined;
    } else return;
    if (!this.active && !this.pending) this.#retryLater();
    this.#deps.onChanged();
  }

  /**
   * [ADM-5] Reports a fault of the TURN relay only when it occurs twice in a row. A single failure may come from a
   * phone that was locked just after it answered the offer, and such a phone would not answer the next offer.
   */
  #trackFailure(fault: RelayFault | undefined): void {
    const isRepeated = fault !== undefined && fault === this.#lastRelayFault;
    this.#lastRelayFault = fault;
    if (isRepeated && this.hasFailed && !this.#deps.hasCircuit())
      this.#deps.mesh.onUnconnected?.(fault);
  }

  #retryLater(): void {
    if (this.#isClosed) return;
    const maxMs = this.#deps.hasCircuit() ? DIRECT_RETRY_MAX_MS : CONNECT_RETRY_MAX_MS;
    const { clock, random } = this.#deps.mesh.platform;
    this.#endPause();
    // The side that asks for an offer waits longer, so that the offer can arrive.
    const waitMs =
      backoffMs({ firstMs: CONNECT_RETRY_FIRST_MS, maxMs }, this.#attempt++, random) +
      (this.isInitiator ? 0 : RESTART_AFTER_MS);
    this.#cancelRetry = clock.after(waitMs, () => {
      this.#cancelRetry = undefined;
      this.#deps.onRetry();
    });
  }

  #endPause(): void {
    this.#cancelRetry?.();
    this.#cancelRetry = undefined;
  }

  #send(signal: PeerSignal): Promise<void> {
    const { mesh, pool, self, remote, routes } = this.#deps;
    const step = async () => {
      if (this.#isClosed) return;
      const info = signalInfo(pool[1], self.device, remote.device);
      const body = await encryptSignal(mesh.platform.crypto, signal, remote.ecdh, info);
      const current = this.#route;
      const isCurrent = current && this.#nowMs() - current.sinceMs < CONNECT_TIMEOUT_MS;
      const way = isCurrent ? current.way : this.#useRoute(routes.choose(remote.device, 0));
      await routes.send(way, remote.device, body);
    };
    return this.#sends
      .run(step)
      .catch(logOf(this.#deps.mesh.platform, 'mesh').warning('A signal was not sent.'));
  }

  async #onDescription(description: SignedDescription, back: Route): Promise<void> {
    const { mesh, pool, self, remote, usedIds } = this.#deps;
    const verified = await verifyDescription(mesh.platform.crypto, description, {
      pool: pool[1],
      from: remote.device,
      to: self.device,
      point: remote.sign,
      nowMs: this.#nowMs(),
    });
    if (!verified.ok) return;
    const { connection: id, role } = description;
    const mayOpen = () =>
      role === 'offer' && !this.isInitiator && !usedIds.has(id) && this.#isOfferAllowed();
    const connection = this.#withId(id) ?? (mayOpen() ? this.#open(id) : undefined);
    if (connection === undefined) return;
    this.#unansweredAttempts = 0;
    this.#suspects.onAnswer(back === 'server' ? undefined : back.first.device);
    if (role === 'offer') this.#useRoute(back);
    connection.onRemoteDescription(verified.value);
  }

  #onRestart(back: Route): void {
    const isNew = (current?: DeviceConnection) =>
      current !== undefined && this.#nowMs() - current.createdMs < RESTART_AFTER_MS;
    // A `restart` signal is not signed, so the member who forwarded it may have forged it.
    const role = relayTo(toHex(this.#deps.remote.device));
    if (back !== 'server' && (this.active !== undefined || back.first.score?.rests(role))) return;
    if (!this.isInitiator || isNew(this.active) || isNew(this.pending)) return;
    if (!this.#isOfferAllowed()) return;
    this.#beginAttempt(back);
    this.#open(this.#deps.mesh.platform.random.bytes(16));
  }

  #withId(id: Bytes): DeviceConnection | undefined {
    return [this.active, this.pending].find((it) => it && equalBytes(it.parties.connection, id));
  }

  #isOfferAllowed(): boolean {
    const { offerLimit, pool, remote } = this.#deps;
    return offerLimit.allows(`${toHex(pool[1])}/${toHex(remote.device)}`);
  }

  #nowMs(): number {
    return this.#deps.mesh.platform.clock.nowMs();
  }
}
