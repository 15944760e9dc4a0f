// What a node tells its peers about the cluster outside of Raft, and what it does with their answers: its address and
// cluster version [PEER-3], its place [PEER-13], and the nodes that it lists [PEER-15].

import type { Clock } from '../driver/clock.ts';
import type { Places } from '../driver/places.ts';
import { FRAME_KIND, type FrameKind, type PeerFrame } from '../format/peer-frame.ts';
import { encodeHello, type Hello } from '../format/peer-payload.ts';
import { decodePlace, encodePlace } from '../format/place.ts';
import type { Transport } from '../machine.ts';
import type { MetaState } from '../meta/meta-state.ts';
import type { StartOptions } from '../options.ts';
import { AnnouncedAddresses } from '../peer/announced-addresses.ts';
import { decodeIntroduction, encodeIntroduction, KnownNodes } from '../peer/introductions.ts';

const RETRY_MS = 1_000;

export interface PeerGreetingsDeps {
  readonly options: Pick<StartOptions, 'logger' | 'place'>;
  readonly meta: MetaState;
  readonly places: Places;
  readonly clock: Pick<Clock, 'after'>;
  hello(): Hello;
  /** undefined before the node listens, and once it stops. */
  transport(): Transport | undefined;
  /** A peer has told its machine or zone. */
  placed(): void;
}

export class PeerGreetings {
  readonly known: KnownNodes;
  readonly addresses = new AnnouncedAddresses();
  readonly #deps: PeerGreetingsDeps;

  constructor(deps: PeerGreetingsDeps) {
    this.#deps = deps;
    this.known = new KnownNodes(deps.meta);
  }

  connected(nodeId: string): void {
    const { options, hello } = this.#deps;
    const peerAddress = encodePlace(options.place ?? {});
    this.#send(nodeId, FRAME_KIND.hello, () => encodeHello({ ...hello(), peerAddress }));
  }

  heardHello(nodeId: string, { peerAddress }: Hello): void {
    const { options, places, placed } = this.#deps;
    const node = this.known.byId(nodeId);
    const place = decodePlace(peerAddress);
    if (place === undefined) this.addresses.record(node, peerAddress);
    else if (typeof place === 'string') {
      const fields = { node: node?.name, reason: place };
      options.logger.warn(fields, 'the machine and zone of a peer cannot be read');
    } else {
      places.heard(nodeId, place);
      this.#introduceTo(nodeId);
      if ((place.machine ?? place.zone) !== undefined) placed();
    }
  }

  heardIntroduction({ sender, payload }: PeerFrame): void {
    const nodes = decodeIntroduction(payload);
    if (typeof nodes === 'string') {
      const fields = { node: this.known.byId(sender)?.name, reason: nodes };
      this.#deps.options.logger.warn(fields, 'the list of nodes of a peer cannot be read');
      return;
    }
    this.known.introduce(nodes, sender);
    this.#deps.transport()?.membersChanged();
  }

  listChanged(): void {
    const transport = this.#deps.transport();
    // The application hears only of listed nodes. With a new connection, both sides tell each other what it has missed.
    for (const nodeId of this.known.settle()) transport?.reconnect(nodeId);
    transport?.membersChanged();
    for (const { id } of this.known.all()) this.#introduceTo(id);
  }

  #introduceTo(nodeId: string): void {
    this.#send(nodeId, FRAME_KIND.introduction, () => encodeIntroduction(this.#deps.meta.nodes));
  }

  /** Tries again while the peer is connected but its queue is full. */
  #send(nodeId: string, kind: FrameKind, payloadNow: () => Uint8Array): void {
    const transport = this.#deps.transport();
    const payload = transport?.isConnected(nodeId) ? payloadNow() : undefined;
    if (payload === undefined || transport?.send(nodeId, kind, payload)) return;
    this.#deps.clock.after(RETRY_MS, () => this.#send(nodeId, kind, payloadNow));
  }
}
