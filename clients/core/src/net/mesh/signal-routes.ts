// [MESH-4] Chooses the route of a pool's signals, through members or through the servers, and forwards the signals of
// other devices.

import { type Bytes, type ChannelFrame, SIGNAL_HOPS_MAX, toHex } from '@rockpool/protocol';
import { RELAY_BUFFER_HIGH_BYTES } from '../limits.ts';
import type { NeighbourMap } from './neighbour-map.ts';
import type { Peer } from './peer.ts';

type SignalFrame = Extract<ChannelFrame, { type: 'signal' }>;

/**
 * A route through other devices, starting at the peer `first`. `ahead` lists the known hops and ends with the
 * recipient. A device that is not connected to the next listed hop chooses one itself.
 */
export interface PeerRoute {
  readonly first: Peer;
  readonly ahead: readonly Bytes[];
}

export type Route = 'server' | PeerRoute;

export interface SignalRoutesDeps {
  readonly self: Bytes;
  readonly neighbourMap: NeighbourMap;
  /** Returns the connection to the device (hex id), if there is a connection. */
  peerOf(device: string): Peer | undefined;
  /** Returns the neighbours that are connected to the device (hex id), with the best relay first. */
  carriersTo(device: string): readonly Peer[];
  /** Returns true if this device has chosen the given device (hex id) as a neighbour. */
  isChosen(device: string): boolean;
  isServerOnline(): boolean;
  sendThroughServer(to: Bytes, body: Bytes): Promise<void>;
  /** `back` is the reverse of the route on which the signal came. */
  onSignal(from: Bytes, body: Bytes, back: PeerRoute): void;
}

export class SignalRoutes {
  readonly #deps: SignalRoutesDeps;

  constructor(deps: SignalRoutesDeps) {
    this.#deps = deps;
  }

  /**
   * Chooses the route to a device. `unanswered` is the number of consecutive connection attempts that got no answer,
   * and rotates the choice through the possible routes.
   */
  choose(to: Bytes, unanswered: number): Route {
    const { neighbourMap, self } = this.#deps;
    const id = toHex(to);
    const peer = this.#deps.peerOf(id);
    const isOnline = this.#deps.isServerOnline();
    // An open direct connection signals only after its network path broke, so routes through peers may be broken too.
    if (isOnline && peer !== undefined && peer.through === undefined) return 'server';
    if (isOnline && unanswered % 2 === 1) return 'server';
    if (peer?.through !== undefined) return { first: peer, ahead: [to] };
    // Signals to a device that is not a neighbour go through the servers, because no member may learn who fetches a
    // whispered file.
    if (isOnline && !this.#deps.isChosen(id)) return 'server';
    const carriers = this.#deps.carriersTo(id);
    const turn = isOnline ? Math.floor(unanswered / 2) : unanswered;
    const carrier = carriers[turn % carriers.length];
    // If no neighbour is connected to the device, only the servers are sure to reach the device.
    const first = carrier ?? (isOnline ? undefined : neighbourMap.towards(id, [toHex(self), id]));
    return first === undefined ? 'server' : { first, ahead: [to] };
  }

  async send(route: Route, to: Bytes, body: Bytes): Promise<void> {
    const passed = [this.#deps.self];
    if (
      route !== 'server' &&
      route.first.send({ type: 'signal', passed, ahead: route.ahead, body })
    )
      return;
    await this.#deps.sendThroughServer(to, body);
  }

  onFrame(from: Peer, { passed, ahead, body }: SignalFrame): void {
    const { self, neighbourMap } = this.#deps;
    const passedIds = passed.map(toHex);
    const own = toHex(self);
    if (passedIds.at(-1) !== from.device || passedIds.includes(own)) return;
    const rest = ahead.slice(ahead.map(toHex).lastIndexOf(own) + 1);
    const [origin] = passed;
    const [next, to] = [rest[0], rest.at(-1)].map((id) => id && toHex(id));
    if (next === undefined || to === undefined) {
      if (origin) this.#deps.onSignal(origin, body, { first: from, ahead: passed.toReversed() });
    } else if (passed.length < SIGNAL_HOPS_MAX) {
      const hop = this.#deps.peerOf(next) ?? neighbourMap.towards(to, [...passedIds, own]);
      if (hop === undefined || hop.controlBufferedBytes > RELAY_BUFFER_HIGH_BYTES) return;
      hop.send({ type: 'signal', passed: [...passed, self], ahead: rest, body });
    }
  }
}
