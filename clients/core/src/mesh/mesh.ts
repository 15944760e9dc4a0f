// Chooses the devices to connect to, and opens the connections. The device with the higher id sends the first
// offer; the other one asks for it with `restart`. A new connection replaces an old one only after it is
// authenticated, so that neither a forged nor a lost signal can end a working connection.

import {
  type Bytes,
  type Head,
  LEVEL,
  type PeerSignal,
  type Ref,
  type ServerFrame,
  type SignedDescription,
  toHex,
} from '@rockpool/protocol';
import {
  ALWAYS_ON_CONNECTIONS_MAX,
  ANSWER_TIMEOUT_FIRST_MS,
  CONNECT_RETRY_FIRST_MS,
  CONNECT_RETRY_MAX_MS,
  CONNECTIONS_MAX,
  CONNECTIONS_REMEMBERED_MAX,
} from '../limits.ts';
import { trouble } from '../network/path-trouble.ts';
import { backoffMs } from '../session/backoff.ts';
import {
  connectionWithId,
  type DevicePath,
  hasNewConnection,
  pathOf,
  RESTART_AFTER_MS,
  type Target,
} from './connection-target.ts';
import { DeviceConnection } from './device-connection.ts';
import type { MeshHost, MeshSelf } from './mesh-host.ts';
import { OfferLimit } from './offer-limit.ts';
import { type OnlineDevice, OnlineDevices } from './online-devices.ts';
import type { PeerHandlers } from './peer.ts';
import { decodeSignal, sealSignal, signalInfo, verifyDescription } from './signal-proof.ts';
import { SignalQueues } from './signal-queues.ts';

type SignalFrame = Extract<ServerFrame, { type: 'signal' }>;

/** Unanswered `restart` signals before this is shown as a problem. */
const UNANSWERED_RESTARTS_MAX = 3;

export class Mesh {
  readonly #host: MeshHost;
  readonly #targets = new Map<string, Target>();
  readonly #online = new Map<string, OnlineDevices>();
  readonly #signals = new SignalQueues();
  readonly #closedIds = new Set<string>();
  readonly #offerLimit = new OfferLimit();
  #stopped = false;

  constructor(host: MeshHost) {
    this.#host = host;
  }

  stop(): void {
    this.#stopped = true;
    for (const target of this.#targets.values()) this.#removeTarget(target);
  }

  isOnline(pool: string, device: string): boolean {
    return this.#online.get(pool)?.has(device) ?? false;
  }

  path(pool: string, device: string): DevicePath {
    return pathOf(this.#targets.get(`${pool}/${device}`), this.isOnline(pool, device));
  }

  /** The list of all online devices of a pool, in one page or several. */
  onOnlineList(pool: Ref, page: readonly OnlineDevice[], isMore = false): void {
    const change = this.#onlineIn(pool)?.addPage(page, isMore);
    if (change !== undefined) this.onOnlineChanged(pool, change.up, change.down);
  }

  /** A new socket sends its lists from the first page. */
  dropUnfinishedLists(): void {
    for (const online of this.#online.values()) online.dropPages();
  }

  /** Devices of a pool came online or went offline. */
  onOnlineChanged(pool: Ref, up: readonly OnlineDevice[], down: readonly Bytes[]): void {
    const online = this.#onlineIn(pool);
    if (online === undefined) return;
    this.updateConnections(pool, online.apply(up, down));
    for (const [device, user] of online.unidentified()) void this.#readChainsOf(pool, user, device);
  }

  /**
   * Opens and closes connections of a pool to match the online and verified devices. `devices` are those that
   * came online, went offline or are in a chain that has grown.
   */
  updateConnections(pool: Ref, devices: Iterable<string> = []): void {
    const online = this.#onlineIn(pool);
    if (online === undefined || this.#stopped) return;
    const poolId = toHex(pool[1]);
    const isKnown = (id: string) => this.#host.device(pool, id) !== undefined;
    const changed = new Set(devices);
    for (const id of changed) if (isKnown(id)) online.markIdentified(id);
    const awaited = this.#host.awaitedDevices(pool).filter((id) => online.has(id));
    const wanted = new Set([...online.neighbours(isKnown), ...awaited]);
    for (const [key, target] of this.#targets) {
      if (!key.startsWith(poolId)) continue;
      const id = toHex(target.remote.device);
      // The other device may have started this attempt: older versions choose neighbours differently.
      const isTried = target.pending !== undefined && online.has(id);
      if (isKnown(id) && (wanted.has(id) || target.active !== undefined || isTried)) continue;
      this.#removeTarget(target);
      changed.add(id);
    }
    for (const id of wanted) {
      const target = this.#target(pool, id);
      if (!target || target.active || target.pending || target.cancelRetry) continue;
      this.#connect(target);
      changed.add(id);
    }
    this.#host.onChanged(pool, changed);
  }

  /** After a network change, open connections look for new paths, and failed ones are retried at once. */
  networkChanged(): void {
    for (const target of [...this.#targets.values()]) {
      target.attempt = 0;
      target.cancelRetry?.();
      target.cancelRetry = undefined;
      target.active?.networkChanged();
      this.updateConnections(target.pool);
    }
  }

  /** All authenticated connections. */
  connections(): readonly DeviceConnection[] {
    return [...this.#targets.values()].flatMap(({ active }) => active ?? []);
  }

  /** Gives relayed connections the new relay credentials before the old ones expire. */
  renewRelays(): void {
    for (const target of this.#targets.values()) {
      if (target.active?.relayed === true && !target.active.renew()) this.#connect(target);
    }
  }

  /** Reconnects to all devices, after the allowed paths changed. */
  reconnectAll(): void {
    const pools = new Map([...this.#targets.values()].map(({ pool }) => [toHex(pool[1]), pool]));
    for (const target of [...this.#targets.values()]) this.#removeTarget(target);
    for (const pool of pools.values()) this.updateConnections(pool);
  }

  /** This device has other keys now: closes all connections, and waits for new lists of online devices. */
  restart(): void {
    for (const target of [...this.#targets.values()]) this.#removeTarget(target);
    this.#online.clear();
  }

  /** Closes the connections of a pool in which this device is not online any more. */
  leave(pool: Ref): void {
    this.onOnlineList(pool, []);
  }

  onSignal(frame: SignalFrame): void {
    const sender = `${toHex(frame.pool[1])}/${toHex(frame.from)}`;
    this.#signals.add(sender, () => this.#receiveSignal(frame));
  }

  #onlineIn(pool: Ref): OnlineDevices | undefined {
    const self = this.#host.self();
    const id = toHex(pool[1]);
    const held = this.#online.get(id);
    if (held !== undefined || self === undefined) return held;
    const online = new OnlineDevices(toHex(self.device));
    this.#online.set(id, online);
    return online;
  }

  /** Reads the chains again for a device that is in none so far. If a chain grows, the connections are updated. */
  async #readChainsOf(pool: Ref, user: Ref, id: string): Promise<void> {
    await this.#host.pendingChainReads();
    if (this.#host.device(pool, id) === undefined) await this.#host.refreshChains(pool, user);
  }

  #target(pool: Ref, id: string): Target | undefined {
    const key = `${toHex(pool[1])}/${id}`;
    const held = this.#targets.get(key);
    if (held !== undefined) return held;
    const remote = this.#host.device(pool, id);
    const max =
      this.#host.platform.deviceKind === 'anchor' ? ALWAYS_ON_CONNECTIONS_MAX : CONNECTIONS_MAX;
    if (remote === undefined || this.#targets.size >= max) return undefined;
    const target: Target = {
      pool,
      remote,
      active: undefined,
      pending: undefined,
      attempt: 0,
      trouble: undefined,
      sending: Promise.resolve(),
      cancelRetry: undefined,
    };
    this.#targets.set(key, target);
    return target;
  }

  #removeTarget(target: Target): void {
    this.#targets.delete(`${toHex(target.pool[1])}/${toHex(target.remote.device)}`);
    target.cancelRetry?.();
    target.pending?.close();
    target.active?.close();
  }

  #connect(target: Target): void {
    const self = this.#host.self();
    if (this.#host.lacksRelay) target.trouble = trouble('noRelay');
    if (self === undefined || this.#host.paths() === undefined) return;
    if (toHex(self.device) > toHex(target.remote.device)) {
      this.#openConnection(target, this.#host.platform.random.bytes(16), true);
      return;
    }
    const signal = {
      type: 'restart' as const,
      pool: target.pool[1],
      connection: new Uint8Array(16),
    };
    void this.#sealAndSend(target, signal);
    if (target.attempt >= UNANSWERED_RESTARTS_MAX) target.trouble ??= trouble('noAnswer');
    this.#retryLater(target);
  }

  #openConnection(
    target: Target,
    connectionId: Bytes,
    initiator: boolean,
  ): DeviceConnection | undefined {
    const self = this.#host.self();
    const paths = this.#host.paths();
    if (self === undefined || paths === undefined || this.#stopped) return undefined;
    const before = target.pending;
    const { platform } = this.#host;
    const parties = {
      pool: target.pool[1],
      self: self.device,
      remote: target.remote.device,
      remoteUser: target.remote.user[1],
      remotePoint: target.remote.sign,
      connection: connectionId,
      initiator,
    };
    const host = {
      platform,
      sign: (message: Bytes) => self.sign(message),
      poolHead: (level: 1 | 2) => this.#host.poolHead(target.pool, level),
      paths: () => this.#host.paths(),
      answerTimeoutMs: ANSWER_TIMEOUT_FIRST_MS * 2 ** target.attempt,
      sendSignal: (signal: PeerSignal) => this.#sealAndSend(target, signal),
      onAuthenticated: (connection: DeviceConnection, head: Head) =>
        this.#onAuthenticated(target, connection, head),
      onClosed: (connection: DeviceConnection) => this.#onClosed(target, connection),
      onPathChanged: () => this.#notifyChanged(target),
    };
    target.pending = new DeviceConnection(parties, host, paths);
    before?.close();
    return target.pending;
  }

  #onAuthenticated(target: Target, connection: DeviceConnection, head: Head): PeerHandlers {
    const before = target.active;
    target.active = connection;
    if (target.pending === connection) target.pending = undefined;
    target.attempt = 0;
    target.trouble = undefined;
    target.cancelRetry?.();
    target.cancelRetry = undefined;
    before?.close();
    const handlers = this.#host.onPeer(connection, head);
    this.#notifyChanged(target);
    return handlers;
  }

  #notifyChanged({ pool, remote, active }: Target): void {
    const id = toHex(remote.device);
    const isOlder = (active?.level ?? LEVEL) < LEVEL;
    if (isOlder && this.#onlineIn(pool)?.markOlder(id)) this.updateConnections(pool);
    this.#host.onChanged(pool, [id]);
  }

  #onClosed(target: Target, connection: DeviceConnection): void {
    if (this.#closedIds.size >= CONNECTIONS_REMEMBERED_MAX) {
      this.#closedIds.delete(this.#closedIds.values().next().value ?? '');
    }
    this.#closedIds.add(toHex(connection.parties.connection));
    if (target.pending === connection) {
      target.pending = undefined;
      target.trouble = connection.trouble ?? target.trouble;
    } else if (target.active === connection) {
      target.active = undefined;
      target.trouble = undefined;
    } else return;
    if (!target.active && !target.pending) this.#retryLater(target);
    this.#notifyChanged(target);
  }

  #retryLater(target: Target): void {
    if (this.#stopped) return;
    const range = { firstMs: CONNECT_RETRY_FIRST_MS, maxMs: CONNECT_RETRY_MAX_MS };
    const { clock, random } = this.#host.platform;
    target.cancelRetry?.();
    // The side that asks for an offer waits longer, so that the offer can arrive.
    const wait =
      backoffMs(range, target.attempt++, random) +
      (this.#isInitiator(target) ? 0 : RESTART_AFTER_MS);
    target.cancelRetry = clock.after(wait, () => {
      target.cancelRetry = undefined;
      this.updateConnections(target.pool);
    });
  }

  #isInitiator(target: Target): boolean {
    const self = this.#host.self();
    return self !== undefined && toHex(self.device) > toHex(target.remote.device);
  }

  #sealAndSend(target: Target, signal: PeerSignal): Promise<void> {
    const step = async () => {
      const self = this.#host.self();
      if (self === undefined || this.#stopped) return;
      const { device, ecdh } = target.remote;
      const info = signalInfo(target.pool[1], self.device, device);
      const body = await sealSignal(this.#host.platform.crypto, signal, ecdh, info);
      await this.#host.sendSignal(target.pool, device, body);
    };
    target.sending = target.sending.then(step).catch(() => {});
    return target.sending;
  }

  async #receiveSignal(frame: SignalFrame): Promise<void> {
    const self = this.#host.self();
    if (self === undefined || this.#stopped) return;
    const from = toHex(frame.from);
    if (this.#host.device(frame.pool, from) === undefined) {
      await this.#readChainsOf(frame.pool, frame.user, from);
    }
    const target = this.#target(frame.pool, from);
    if (target === undefined) return;
    const info = signalInfo(frame.pool[1], frame.from, self.device);
    const plain = await self.open(frame.body, info);
    if (plain === undefined) return;
    const signal = decodeSignal(plain, frame.pool[1]);
    if (!signal.ok) return;
    const { value } = signal;
    if (value.type === 'description') await this.#receiveDescription(target, value, self);
    else if (value.type === 'candidate') {
      connectionWithId(target, value.connection)?.onRemoteCandidate(value.candidate, value.mid);
    } else {
      this.#receiveRestart(target);
    }
  }

  async #receiveDescription(
    target: Target,
    description: SignedDescription,
    self: MeshSelf,
  ): Promise<void> {
    const { platform } = this.#host;
    const verified = await verifyDescription(platform.crypto, description, {
      pool: target.pool[1],
      from: target.remote.device,
      to: self.device,
      point: target.remote.sign,
      nowMs: platform.clock.nowMs(),
    });
    if (!verified.ok) return;
    let connection = connectionWithId(target, description.connection);
    if (connection === undefined) {
      const fresh =
        description.role === 'offer' &&
        !this.#isInitiator(target) &&
        !this.#closedIds.has(toHex(description.connection)) &&
        this.#isOfferAllowed(target);
      if (!fresh) return;
      connection = this.#openConnection(target, description.connection, false);
    }
    connection?.onRemoteDescription(verified.value);
  }

  #receiveRestart(target: Target): void {
    if (!this.#isInitiator(target)) return;
    const now = this.#host.platform.clock.nowMs();
    if (hasNewConnection(target, now) || !this.#isOfferAllowed(target)) return;
    this.#openConnection(target, this.#host.platform.random.bytes(16), true);
  }

  #isOfferAllowed({ remote }: Target): boolean {
    return this.#offerLimit.allows(toHex(remote.device), this.#host.platform.clock.nowMs());
  }
}
