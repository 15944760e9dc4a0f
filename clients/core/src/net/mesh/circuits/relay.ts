// [CIR-5] Relays circuits (encrypted tunnels) between two other devices, in all pools. A sender gets flow-control
// credit only as fast as its data is passed on, so a circuit never buffers more than its windows on this device.

import { type Bytes, type ChannelFrame, toHex } from '@rockpool/protocol';
import {
  type CircuitOffer,
  encodeBulkPiece,
  LANES,
  type Lane,
  WINDOW_BYTES,
} from '@rockpool/protocol/circuit';
import type { Relaying } from '../../../view/pool.ts';
import {
  ALWAYS_ON_RELAYED_CIRCUITS_MAX,
  CIRCUITS_PER_NEIGHBOUR_MAX,
  RELAY_BUFFER_HIGH_BYTES,
  RELAY_BUFFER_MAX_BYTES,
  RELAY_IDLE_MS,
  RELAYED_CIRCUITS_MAX,
} from '../../limits.ts';
import type { MeshDeps } from '../mesh-deps.ts';
import type { Peer } from '../peer.ts';

interface RelayedCircuit {
  readonly id: Bytes;
  /** The end that made the offer comes first. */
  readonly ends: readonly [CircuitEndpoint, CircuitEndpoint];
  isAnswered: boolean;
  /** This is true if the circuit has carried something since the last idle check. */
  isUsed: boolean;
  cancelCheck: () => void;
}

interface CircuitEndpoint {
  readonly peer: Peer;
  /** The bytes received from this end that have not yet been returned to it as credit, for each lane. */
  readonly owed: Record<Lane, number>;
}

/** This is the overhead of the frames around a piece, on the wire and in memory. */
const PIECE_COST_BYTES = 64;

export class Relay {
  readonly #deps: Pick<MeshDeps, 'platform' | 'relayQuota'>;
  /** The map's keys are circuit ids in hex. */
  readonly #circuits = new Map<string, RelayedCircuit>();

  constructor(deps: Pick<MeshDeps, 'platform' | 'relayQuota'>) {
    this.#deps = deps;
  }

  pairs(): Relaying['pairs'] {
    return [...this.#circuits.values()]
      .filter(({ isAnswered }) => isAnswered)
      .map(({ ends: [a, b] }) => ({
        poolId: a.peer.pool,
        deviceIds: [a.peer.device, b.peer.device],
      }));
  }

  /** `to` is the direct connection with the device that the offer names, if there is one. */
  onOffer(from: Peer, to: Peer | undefined, offer: CircuitOffer): void {
    const id = offer.circuit;
    for (const current of this.#circuitsOf(from))
      if (current.ends[1].peer === to) this.#end(current);
    const isValid = to !== undefined && to !== from && toHex(offer.from) === from.device;
    if (!isValid || !this.#hasSpace(from, to) || this.#circuits.has(toHex(id))) {
      from.send({ type: 'circuitEnd', circuit: id });
      return;
    }
    const endOf = (peer: Peer): CircuitEndpoint => ({ peer, owed: { control: 0, bulk: 0 } });
    const ends = [endOf(from), endOf(to)] as const;
    const relayed = { id, ends, isAnswered: false, isUsed: true, cancelCheck: () => {} };
    this.#circuits.set(toHex(id), relayed);
    this.#endWhenIdle(relayed);
    to.send(offer);
  }

  onFrame(from: Peer, frame: Extract<ChannelFrame, { circuit: Bytes }>): void {
    const relayed = this.#find(from, frame.circuit);
    if (relayed === undefined) return;
    const [offering, answering] = relayed.ends;
    if (frame.type === 'circuitData') this.onPiece(from, frame.circuit, 'control', frame.piece);
    else if (frame.type === 'circuitAnswer' && from === answering.peer && !relayed.isAnswered) {
      relayed.isAnswered = true;
      offering.peer.send(frame);
    } else this.#end(relayed);
  }

  onPiece(from: Peer, circuit: Bytes, lane: Lane, piece: Bytes): void {
    const relayed = this.#find(from, circuit);
    if (relayed === undefined) return;
    const [a, b] = relayed.ends;
    const [sender, receiver] = a.peer === from ? [a, b] : [b, a];
    sender.owed[lane] += piece.length;
    if (!relayed.isAnswered || sender.owed[lane] > WINDOW_BYTES[lane]) {
      from.score?.strike('neighbour');
      this.#end(relayed);
      return;
    }
    relayed.isUsed = true;
    if (lane === 'bulk') receiver.peer.sendBulk(encodeBulkPiece(circuit, piece));
    else receiver.peer.send({ type: 'circuitData', circuit, piece });
    this.#giveCredit(relayed, sender, receiver, lane);
    this.#deps.relayQuota.add(piece.length + PIECE_COST_BYTES);
  }

  onDrained(peer: Peer): void {
    for (const relayed of this.#circuitsOf(peer)) {
      const [a, b] = relayed.ends;
      const [sender, receiver] = b.peer === peer ? [a, b] : [b, a];
      for (const lane of LANES) this.#giveCredit(relayed, sender, receiver, lane);
    }
  }

  /** Ends the circuits of `peer`, or all circuits if `peer` is omitted. */
  endCircuits(peer?: Peer): void {
    for (const relayed of peer ? this.#circuitsOf(peer) : [...this.#circuits.values()])
      this.#end(relayed);
  }

  #hasSpace(from: Peer, to: Peer): boolean {
    // New circuits are refused while the buffer is full, because each new circuit would get fresh credit regardless of
    // what earlier circuits have left in the buffer.
    if (to.bulkBufferedBytes > RELAY_BUFFER_MAX_BYTES) return false;
    if (to.controlBufferedBytes > RELAY_BUFFER_HIGH_BYTES) return false;
    const { platform, relayQuota } = this.#deps;
    const isAlwaysOn = platform.deviceKind === 'anchor';
    const max = isAlwaysOn ? ALWAYS_ON_RELAYED_CIRCUITS_MAX : RELAYED_CIRCUITS_MAX;
    const opened = this.#circuitsOf(from).filter(({ ends }) => ends[0].peer === from).length;
    return relayQuota.mayRelay && this.#circuits.size < max && opened < CIRCUITS_PER_NEIGHBOUR_MAX;
  }

  #giveCredit(
    { id }: RelayedCircuit,
    sender: CircuitEndpoint,
    { peer }: CircuitEndpoint,
    lane: Lane,
  ): void {
    const bytes = sender.owed[lane];
    const buffered = lane === 'bulk' ? peer.bulkBufferedBytes : peer.controlBufferedBytes;
    if (bytes < WINDOW_BYTES[lane] / 4 || buffered > RELAY_BUFFER_HIGH_BYTES) return;
    sender.owed[lane] = 0;
    sender.peer.send({ type: 'circuitCredit', circuit: id, lane, bytes });
  }

  #endWhenIdle(relayed: RelayedCircuit): void {
    if (!relayed.isUsed) {
      this.#end(relayed);
      return;
    }
    relayed.isUsed = false;
    const { clock } = this.#deps.platform;
    relayed.cancelCheck = clock.after(RELAY_IDLE_MS, () => this.#endWhenIdle(relayed));
  }

  #end({ id, ends, cancelCheck }: RelayedCircuit): void {
    if (!this.#circuits.delete(toHex(id))) return;
    cancelCheck();
    for (const { peer } of ends) peer.send({ type: 'circuitEnd', circuit: id });
  }

  #find(peer: Peer, id: Bytes): RelayedCircuit | undefined {
    const relayed = this.#circuits.get(toHex(id));
    return relayed?.ends.some((end) => end.peer === peer) ? relayed : undefined;
  }

  #circuitsOf(peer: Peer): readonly RelayedCircuit[] {
    return [...this.#circuits.values()].filter(({ ends }) => ends.some((end) => end.peer === peer));
  }
}
