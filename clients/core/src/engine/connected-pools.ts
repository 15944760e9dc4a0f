// Chooses the pools in which this device is online: all of them on a computer, the kept ones on an always-on device, and
// few at a time on a phone. The person's own pool is always among them.

import type { Ref } from '@rockpool/protocol';
import type { PoolRoom } from '../pool/pool-room.ts';
import type { PoolRoomHost } from '../pool/pool-room-host.ts';
import { poolsInTurn, untilNextTurnMs } from './pool-turns.ts';

export interface ConnectedPoolsHost extends Pick<PoolRoomHost, 'platform' | 'session' | 'mesh'> {
  readonly rooms: ReadonlyMap<string, PoolRoom>;
  /** Reads the new links of a pool's chain. */
  refreshPool(ref: Ref): void;
  /** The node needs the new list. */
  onChanged(): void;
}

export class ConnectedPools {
  readonly #host: ConnectedPoolsHost;
  /** Pools (hex) in which this device is not online. */
  #resting: ReadonlySet<string> = new Set();
  #active: string | undefined;
  #cancelTurn: (() => void) | undefined;

  constructor(host: ConnectedPoolsHost) {
    this.#host = host;
  }

  has(room: PoolRoom): boolean {
    if (this.#host.platform.onlySends) return false;
    if (room.isOwn) return this.#host.session.view().level !== 1;
    return room.isMember && !this.#resting.has(room.id);
  }

  /** A pool stays the active one while the page is hidden or shows the list of pools. */
  setActive(pool: string | undefined): void {
    this.#active = pool ?? this.#active;
    this.update();
  }

  /** To be called when the pools or their settings have changed, and when a node is reached. */
  update(): void {
    const { platform, session, rooms, mesh } = this.#host;
    const before = this.#resting;
    const pools = [...rooms.values()].filter((room) => room.isMember && !room.isOwn);
    if (platform.deviceKind === 'phone') {
      this.#cancelTurn?.();
      this.#cancelTurn = platform.clock.after(untilNextTurnMs(session.nowMs()), () =>
        this.update(),
      );
      // While no node is reachable, keep all connections: opening one again would need a node.
      if (!session.online) return;
    }
    const isWanted = this.#choose(pools);
    this.#resting = new Set(pools.filter((room) => !isWanted(room)).map(({ id }) => id));
    const changed = pools.filter(({ id }) => before.has(id) !== this.#resting.has(id));
    for (const { id, ref } of changed) {
      if (this.#resting.has(id)) mesh.leave(ref);
      // Nodes report new links only to devices that are online in the pool.
      else this.#host.refreshPool(ref);
    }
    if (changed.length > 0) this.#host.onChanged();
  }

  #choose(pools: readonly PoolRoom[]): (room: PoolRoom) => boolean {
    const { platform, session } = this.#host;
    if (platform.deviceKind === 'anchor') return ({ values }) => values.isKept;
    if (platform.deviceKind !== 'phone') return () => true;
    const nowMs = platform.clock.nowMs();
    const facts = pools.map(({ id, peers }) => ({ id, quietMs: nowMs - peers.trafficMs }));
    const inTurn = poolsInTurn(facts, this.#active, session.nowMs());
    return (room) => inTurn.has(room.id) || room.isBusy;
  }

  stop(): void {
    this.#cancelTurn?.();
  }
}
