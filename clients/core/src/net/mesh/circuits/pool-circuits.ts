// Routes the frames of circuits (tunnels through a third device) in one pool. A frame goes to its circuit if that ends
// on this device, and otherwise to `Relay`, which forwards it.

import { type Bytes, type ChannelFrame, toHex } from '@rockpool/protocol';
import { type CircuitOffer, readBulkPiece } from '@rockpool/protocol/circuit';
import { CIRCUITS_PER_NEIGHBOUR_MAX } from '../../limits.ts';
import type { Peer } from '../peer.ts';
import type { RecentIds } from '../recent-ids.ts';
import type { Circuit } from './circuit.ts';
import type { Relay } from './relay.ts';

export interface PoolCircuitsDeps {
  /** This device's id, in hex. */
  readonly self: string;
  readonly relay: Relay;
  readonly usedIds: RecentIds;
  /** Returns the direct connection to `device` (hex). */
  directTo(device: string): Peer | undefined;
  /** Answers an offer that is addressed to this device. Returns false if the offer is refused. */
  onOffer(relay: Peer, offer: CircuitOffer): boolean;
}

export class PoolCircuits {
  readonly #deps: PoolCircuitsDeps;
  /** Keeps the circuits that end on this device. The map's keys are circuit ids in hex. */
  readonly #circuits = new Map<string, Circuit>();

  constructor(deps: PoolCircuitsDeps) {
    this.#deps = deps;
  }

  add(circuit: Circuit): void {
    this.#circuits.set(toHex(circuit.id), circuit);
  }

  delete(circuit: Circuit): void {
    this.#circuits.delete(toHex(circuit.id));
    if (circuit.wasOpened) this.#deps.usedIds.add(circuit.id);
  }

  /** `peer` is a direct connection. */
  onFrame(peer: Peer, frame: Extract<ChannelFrame, { circuit: Bytes }>): void {
    const circuit = this.#find(peer, frame.circuit);
    if (frame.type === 'circuitOffer') this.#onOffer(peer, frame);
    else if (circuit === undefined) this.#deps.relay.onFrame(peer, frame);
    else if (frame.type === 'circuitAnswer') circuit.onAnswer(frame);
    else if (frame.type === 'circuitData') circuit.onPiece('control', frame.piece);
    else if (frame.type === 'circuitCredit') circuit.onCredit(frame.lane, frame.bytes);
    else circuit.close();
  }

  /** Returns false if the frame is a file block rather than a piece of a circuit. */
  onBulk(peer: Peer, frame: Bytes): boolean {
    const read = readBulkPiece(frame);
    if (read === undefined) return false;
    const circuit = this.#find(peer, read.circuit);
    if (circuit === undefined) this.#deps.relay.onPiece(peer, read.circuit, 'bulk', read.piece);
    else circuit.onPiece('bulk', read.piece);
    return true;
  }

  onPeerClosed(peer: Peer): void {
    for (const circuit of this.#through(peer)) circuit.close();
    this.#deps.relay.endCircuits(peer);
  }

  #onOffer(peer: Peer, offer: CircuitOffer): void {
    const { self, relay, usedIds } = this.#deps;
    const [to, via] = [toHex(offer.to), toHex(offer.via)];
    if (via === self) {
      relay.onOffer(peer, this.#deps.directTo(to), offer);
      return;
    }
    // A replayed offer gets no `circuitEnd`, because that would end the circuit that the original offer opened.
    if (usedIds.has(offer.circuit) || this.#circuits.has(toHex(offer.circuit))) return;
    const opening = this.#through(peer).filter(({ isOpen }) => !isOpen).length;
    const isValid = to === self && via === peer.device && opening < CIRCUITS_PER_NEIGHBOUR_MAX;
    if (!isValid || !this.#deps.onOffer(peer, offer))
      peer.send({ type: 'circuitEnd', circuit: offer.circuit });
  }

  #find(peer: Peer, id: Bytes): Circuit | undefined {
    const circuit = this.#circuits.get(toHex(id));
    return circuit?.relay === peer ? circuit : undefined;
  }

  #through(peer: Peer): readonly Circuit[] {
    return [...this.#circuits.values()].filter(({ relay }) => relay === peer);
  }
}
