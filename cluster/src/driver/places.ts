// On which machine and in which zone each node runs. Nodes on one machine, or in one zone, can fail together.
// Each node tells its own place whenever it is connected to another one. Nothing is stored, so a node that
// has been away since this one started counts as running at the host of its address, in no zone.

import { parseAddress } from '../format/address.ts';
import type { Place } from '../ports.ts';

export interface PlacesPorts {
  readonly self: string;
  readonly own: Place;
  addressOf(nodeId: string): string | undefined;
  /** The newest boot number that was heard of the peer. */
  bootOf(nodeId: string): number;
}

export class Places {
  readonly #ports: PlacesPorts;
  /** By node id; only members are heard. */
  readonly #heard = new Map<string, { readonly place: Place; readonly bootNumber: number }>();

  constructor(ports: PlacesPorts) {
    this.#ports = ports;
  }

  heard(nodeId: string, place: Place): void {
    this.#heard.set(nodeId, { place, bootNumber: this.#ports.bootOf(nodeId) });
  }

  /** What the node has said since its last start, after which it may run elsewhere. */
  toldBy(nodeId: string): Place | undefined {
    const { self, own, bootOf } = this.#ports;
    if (nodeId === self) return own;
    const heard = this.#heard.get(nodeId);
    return heard?.bootNumber === bootOf(nodeId) ? heard.place : undefined;
  }

  readonly machineOf = (nodeId: string): string => {
    const told = this.toldBy(nodeId)?.machine;
    return told ?? parseAddress(this.#ports.addressOf(nodeId) ?? '')?.host ?? nodeId;
  };

  /** All nodes without a zone count as one zone, because nothing says that they fail apart. */
  readonly zoneOf = (nodeId: string): string => this.toldBy(nodeId)?.zone ?? '';
}
