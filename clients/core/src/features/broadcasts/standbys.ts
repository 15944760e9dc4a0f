// Keeps a few spare connections to possible parents, so that a listener can replace its parent without waiting for a
// new connection. In a large pool, possibly none of the connected peers is listening. So the candidates come from the
// source's announcement, which lists devices that have room for a child.

import { toHex } from '@rockpool/protocol';
import type { Place } from '@rockpool/protocol/live';
import type { TopicDeps } from '../../pool/live/topic.ts';
import { SEEK_SLOW_MS, SPARE_PARENT_WAIT_MS, SPARE_PARENTS } from './limits.ts';

/** A listener that gets no packets connects to at most this many possible parents at once. */
const PARENT_CANDIDATES_MAX = 4;

export class Standbys {
  readonly #deps: TopicDeps;
  /** For each spare device, the map has the time at which it was chosen or last offered to become the parent. */
  readonly #chosen = new Map<string, number>();
  #addedMs = Number.NEGATIVE_INFINITY;

  constructor(deps: TopicDeps) {
    this.#deps = deps;
  }

  get devices(): readonly string[] {
    return [...this.#chosen.keys()];
  }

  add(device: string): void {
    const [oldest = ''] = this.#chosen.keys();
    if (this.#chosen.size >= PARENT_CANDIDATES_MAX) this.#chosen.delete(oldest);
    this.#chosen.set(device, this.#deps.clock.nowMs());
    this.#deps.onWantedChanged();
  }

  /** Called after each round of offers. `useful` are the connected devices that could replace the parent. */
  update(useful: readonly string[], places: readonly Place[], isCutOff: boolean): void {
    const { clock, random, peers, self } = this.#deps;
    const nowMs = clock.nowMs();
    for (const [device, sinceMs] of this.#chosen) {
      if (useful.slice(0, SPARE_PARENTS).includes(device)) this.#chosen.set(device, nowMs);
      else if (Math.abs(nowMs - sinceMs) > SPARE_PARENT_WAIT_MS) {
        this.#chosen.delete(device);
        this.#deps.onWantedChanged();
      }
    }
    const isEnough = isCutOff ? useful.length > 0 : useful.length >= SPARE_PARENTS;
    if (isEnough || Math.abs(nowMs - this.#addedMs) < SEEK_SLOW_MS) return;
    const others = places
      .map(([device]) => toHex(device))
      .filter((device) => device !== self && !peers.has(device) && !this.#chosen.has(device));
    // The choice is random, so that listeners that start together do not all ask the same device.
    for (const byte of random.bytes(SPARE_PARENTS - (isCutOff ? 0 : useful.length))) {
      const [device] = others.splice(byte % others.length, 1);
      if (device === undefined) return;
      this.#addedMs = nowMs;
      this.add(device);
    }
  }
}
