// Stores what the neighbours in one pool have reported about their connections, and derives from the reports who can
// relay to a device and where a signal goes next. All ids are in hex.

import { type ChannelFrame, toHex } from '@rockpool/protocol';
import type { MeshDevice } from './mesh-deps.ts';
import { isCloser } from './next-hops.ts';
import type { Peer } from './peer.ts';
import { relayTo } from './scores.ts';

interface NeighbourReport {
  readonly devices: ReadonlySet<string>;
  readonly relays: boolean;
  readonly wants: boolean;
}

/**
 * These costs are added to a relay's round-trip time, so that devices that stay on and have a wired, fixed connection
 * are preferred.
 */
const KIND_COST_MS: Readonly<Record<MeshDevice['kind'], number>> = {
  anchor: 0,
  desktop: 30,
  browser: 60,
  phone: 300,
};
const STRIKE_COST_MS = 1_000;
/** A relay that is itself reached through a TURN server costs more, because it uses the operator's bandwidth too. */
const TURN_COST_MS = 200;

export class NeighbourMap {
  readonly #reports = new Map<Peer, NeighbourReport>();

  set(peer: Peer, { devices, relays, wants }: Extract<ChannelFrame, { type: 'links' }>): void {
    const report = {
      devices: new Set(devices.map(toHex)),
      relays: relays === 1,
      wants: wants === 1,
    };
    this.#reports.set(peer, report);
  }

  delete(peer: Peer): void {
    this.#reports.delete(peer);
  }

  /** Returns true if the peer has chosen this device as a neighbour. */
  isWantedBy(peer: Peer): boolean {
    return this.#reports.get(peer)?.wants === true;
  }

  /** Returns the devices to which at least one neighbour is connected. */
  heard(): ReadonlySet<string> {
    return new Set([...this.#reports.values()].flatMap(({ devices }) => [...devices]));
  }

  /** Returns the neighbours that are connected to the device, with the best relay first. */
  carriersTo(device: string, kindOf: (device: string) => MeshDevice['kind']): readonly Peer[] {
    const cost = (peer: Peer) =>
      (peer.roundTripMs ?? 0) +
      KIND_COST_MS[kindOf(peer.device)] +
      (peer.relayed ? TURN_COST_MS : 0) +
      (peer.score?.penalty(relayTo(device)) ?? 0) * STRIKE_COST_MS;
    return this.#usableTo(device)
      .filter((peer) => this.#reports.get(peer)?.devices.has(device))
      .sort((a, b) => cost(a) - cost(b));
  }

  /** [CIR-1] A circuit needs a direct connection on both sides of its relay. */
  mayRelay(peer: Peer): boolean {
    return peer.through === undefined && peer.bulkOpen && this.#reports.get(peer)?.relays === true;
  }

  /**
   * Returns the next hop for a signal. It finds the device within two hops whose id is closest to the target's, and
   * returns the neighbour that leads to it. In the skip graph (neighbours.ts), a closer id is fewer hops away.
   */
  towards(target: string, passed: readonly string[]): Peer | undefined {
    let best: { peer: Peer; device: string } | undefined;
    for (const peer of this.#usableTo(target)) {
      if (passed.includes(peer.device)) continue;
      for (const device of [peer.device, ...(this.#reports.get(peer)?.devices ?? [])]) {
        if (passed.includes(device)) continue;
        if (best === undefined || isCloser(device, best.device, target)) best = { peer, device };
      }
    }
    return best?.peer;
  }

  #usableTo(device: string): readonly Peer[] {
    return [...this.#reports.keys()].filter((peer) => peer.score?.rests(relayTo(device)) !== true);
  }
}
