// Manages this device's connections in all its pools. Each pool has its own mesh. The meshes share the limits, the
// reliability scores of peers, and the `Relay` that forwards other devices' traffic.

import { type Bytes, type Ref, type ServerFrame, toHex } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { Relaying } from '../../view/pool.ts';
import {
  ALWAYS_ON_CONNECTIONS_MAX,
  CONNECTIONS_MAX,
  FORWARDED_PER_MINUTE_MAX,
  OFFERS_PER_MINUTE_MAX,
  RECEIVED_FORWARDS_PER_MINUTE_MAX,
} from '../limits.ts';
import { Relay } from './circuits/relay.ts';
import type { DeviceConnection } from './device-connection.ts';
import type { MeshDeps } from './mesh-deps.ts';
import { MinuteLimit } from './minute-limit.ts';
import type { OnlineDevice } from './online-devices.ts';
import { type MeshComponents, PoolMesh } from './pool-mesh.ts';
import { RecentIds } from './recent-ids.ts';
import { Scores } from './scores.ts';
import { SignalQueues } from './signal-queues.ts';
import type { DevicePath, Target } from './target.ts';

type SignalFrame = Extract<ServerFrame, { type: 'signal' }>;

export class Mesh {
  readonly #deps: MeshDeps;
  readonly #components: MeshComponents;
  /** The map's keys are pool ids in hex. */
  readonly #pools = new Map<string, PoolMesh>();
  #isStopped = false;

  constructor(deps: MeshDeps) {
    const { clock, deviceKind } = deps.platform;
    const max = deviceKind === 'anchor' ? ALWAYS_ON_CONNECTIONS_MAX : CONNECTIONS_MAX;
    this.#deps = deps;
    this.#components = {
      mesh: deps,
      scores: new Scores(
        clock,
        (device) => {
          for (const pool of this.#pools.values()) pool.onRestChanged(device);
        },
        deps.credibility,
      ),
      relay: new Relay(deps),
      signals: new SignalQueues(logOf(deps.platform, 'mesh')),
      usedIds: new RecentIds(),
      offerLimit: new MinuteLimit(clock, OFFERS_PER_MINUTE_MAX),
      passedLimit: new MinuteLimit(clock, FORWARDED_PER_MINUTE_MAX),
      broughtLimit: new MinuteLimit(clock, RECEIVED_FORWARDS_PER_MINUTE_MAX),
      hasSpace: () => this.#targets().length < max,
      makeSpace: () => this.#makeSpace(),
    };
  }

  stop(): void {
    this.#isStopped = true;
    this.restart();
    this.#components.scores.stop();
  }

  isOnline(pool: string, device: string): boolean {
    return this.#pools.get(pool)?.online.has(device) ?? false;
  }

  isReachable(pool: string, device: string): boolean {
    return this.#pools.get(pool)?.isReachable(device) ?? false;
  }

  path(pool: string, device: string): DevicePath {
    return this.#pools.get(pool)?.path(device) ?? { path: 'offline' };
  }

  /** Handles one page of the list of a pool's online devices. `isMore` is true if further pages follow. */
  onOnlineList(pool: Ref, page: readonly OnlineDevice[], isMore = false): void {
    const change = this.#meshOf(pool)?.online.addPage(page, isMore);
    if (change !== undefined) this.onOnlineChanged(pool, change.up, change.down);
  }

  /** Drops partly received lists of online devices, because a new socket sends its lists again from the first page. */
  dropUnfinishedLists(): void {
    for (const { online } of this.#pools.values()) online.dropPages();
  }

  /** Handles the servers' report that devices of a pool have come online or gone offline. */
  onOnlineChanged(pool: Ref, up: readonly OnlineDevice[], down: readonly Bytes[]): void {
    const mesh = this.#meshOf(pool);
    if (mesh === undefined) return;
    mesh.update(mesh.online.apply(up, down));
    for (const [id, user] of mesh.online.unidentified()) void this.#readChainsOf(pool, user, id);
  }

  /**
   * Opens and closes a pool's connections to match its verified devices. If a chain has just got new entries, `devices`
   * are the devices that it lists.
   */
  updateConnections(pool: Ref, devices: Iterable<string> = []): void {
    this.#meshOf(pool)?.update(devices);
  }

  /**
   * Must be called when the connections that a pool (hex id) needs may have changed. The call is cheap if nothing has
   * changed.
   */
  reconsider(pool: string): void {
    this.#pools.get(pool)?.reconsider();
  }

  connectedDevices(pool: string): readonly string[] {
    const targets = [...(this.#pools.get(pool)?.targets.values() ?? [])];
    return targets.flatMap(({ id, peer }) => (peer ? id : []));
  }

  /** Returns true if this device or a peer wants or uses a connection in the pool (hex id). */
  isInUse(pool: string): boolean {
    return this.#pools.get(pool)?.isInUse ?? false;
  }

  /** Closes the connections of a pool (hex id) that is going to sleep. This device stays online in the pool. */
  disconnect(pool: string): void {
    this.#pools.get(pool)?.closeAll();
  }

  /**
   * [MESH-11] Closes the connection that has been idle for longest, outside the pools in use. Returns false if there is
   * no such connection.
   */
  #makeSpace(): boolean {
    const [oldest] = [...this.#pools.values()]
      .flatMap((pool) => pool.idleTargets().map((target) => ({ pool, target })))
      .sort((a, b) => a.target.busyMs - b.target.busyMs);
    oldest?.pool.giveWay(oldest.target);
    return oldest !== undefined;
  }

  networkChanged(): void {
    for (const pool of this.#pools.values()) pool.networkChanged();
  }

  /** Returns all authenticated WebRTC connections. */
  connections(): readonly DeviceConnection[] {
    return this.#targets().flatMap(({ direct }) => direct.active ?? []);
  }

  relayedPairs(): Relaying['pairs'] {
    return this.#components.relay.pairs();
  }

  /** Must be called when this device has begun or ceased to relay for other devices. */
  onQuotaChanged(): void {
    if (!this.#deps.relayQuota.mayRelay) this.#components.relay.endCircuits();
    for (const pool of this.#pools.values()) pool.tellNeighboursSoon();
  }

  /** Gives relayed connections the new relay credentials before the old ones expire. */
  renewRelays(): void {
    for (const { direct } of this.#targets()) direct.renewRelay();
  }

  /** Reconnects to all devices, after the allowed paths changed. */
  reconnectAll(): void {
    for (const pool of this.#pools.values()) pool.closeAll();
    for (const pool of this.#pools.values()) pool.update();
  }

  /** Closes all connections after this device's keys have changed, and waits for new lists of online devices. */
  restart(): void {
    for (const pool of this.#pools.values()) pool.stop();
    this.#pools.clear();
  }

  /** Closes the connections of a pool in which this device is not online any more. */
  leave(pool: Ref): void {
    this.onOnlineList(pool, []);
  }

  onSignal({ pool, user, from, body }: SignalFrame): void {
    const id = toHex(from);
    this.#meshOf(pool)?.onSignal(id, body, 'server', async () => {
      if (this.#deps.device(pool, id) === undefined) await this.#readChainsOf(pool, user, id);
    });
  }

  #meshOf(pool: Ref): PoolMesh | undefined {
    const id = toHex(pool[1]);
    const self = this.#pools.has(id) || this.#isStopped ? undefined : this.#deps.self();
    if (self !== undefined) this.#pools.set(id, new PoolMesh(this.#components, pool, self));
    return this.#pools.get(id);
  }

  #targets(): readonly Target[] {
    return [...this.#pools.values()].flatMap(({ targets }) => [...targets.values()]);
  }

  /** Fetches the chains again to identify an unknown device. New chain entries then update the connections. */
  async #readChainsOf(pool: Ref, user: Ref, id: string): Promise<void> {
    await this.#deps.pendingChainReads();
    if (this.#deps.device(pool, id) === undefined) await this.#deps.refreshChains(pool, user);
  }
}
