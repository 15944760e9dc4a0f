// [LIVE-4] A phone stops a hidden page within seconds, but its connections seem open for much longer. So the page says so first.

import { encodeCbor } from '@rockpool/protocol';
import type { PoolPlugin } from '../pool-plugin.ts';
import type { Topic, TopicDeps } from './topic.ts';

interface PoolForAway {
  readonly isHidden: boolean;
  readonly plugins: { values(): Iterable<PoolPlugin> };
}

export class AwayDevices implements Topic {
  readonly #deps: TopicDeps;
  readonly #openPool: PoolForAway;
  #devices: ReadonlyMap<string, unknown> = new Map();

  constructor(deps: TopicDeps, openPool: PoolForAway) {
    this.#deps = deps;
    this.#openPool = openPool;
  }

  /** Whether another device (hex) has said that it may stop at any moment. */
  has(device: string): boolean {
    return this.#devices.has(device);
  }

  /** Most of a phone's pools have no connection, and nothing is signed for those. */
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
    for (const plugin of this.#openPool.plugins.values()) plugin.onAwayChanged?.();
  }

  /** The topic has announcements only. */
  onFrame(): void {}

  wanted(): readonly string[] {
    return [];
  }

  stop(): void {}
}
