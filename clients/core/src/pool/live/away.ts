// [LIVE-4] Announces that this device's page is hidden, and tracks which other devices have announced the same. A phone
// stops a hidden page within seconds, but the page's connections seem open for much longer.

import { encodeCbor } from '@rockpool/protocol';
import type { PoolEvents } from '../pool-events.ts';
import type { Topic, TopicDeps } from './topic.ts';

interface PoolForAway {
  readonly isHidden: boolean;
  readonly events: PoolEvents;
}

export class AwayDevices implements Topic {
  readonly #deps: TopicDeps;
  readonly #openPool: PoolForAway;
  #devices: ReadonlyMap<string, unknown> = new Map();

  constructor(deps: TopicDeps, openPool: PoolForAway) {
    this.#deps = deps;
    this.#openPool = openPool;
  }

  /** Returns true if another device (hex id) has announced that it may stop at any moment. */
  has(device: string): boolean {
    return this.#devices.has(device);
  }

  /**
   * Announces only in a pool with connections. Most of a phone's pools have no connection, so nothing is signed for
   * those pools.
   */
  announce(): void {
    const deps = this.#deps;
    if (!this.#openPool.isHidden) deps.announce();
    else if (deps.peers.size > 0) deps.announce(encodeCbor({ v: 1 }), { isLasting: true });
  }

  onPeer(): void {
    this.announce();
  }

  onAnnounced(): void {
    this.#devices = this.#deps.announced();
    this.#openPool.events.emit('awayChanged');
  }

  /** This topic uses only announcements, so frames are ignored. */
  onFrame(): void {}

  wanted(): readonly string[] {
    return [];
  }

  stop(): void {}
}
