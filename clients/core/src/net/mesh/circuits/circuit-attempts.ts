// [CIR-1] Keeps one circuit (an encrypted tunnel through a third device, the relay) open to a device while there is no
// direct connection to it. Chooses the relay, and chooses another one after a failure.

import { backoffMs } from '@rockpool/async/backoff';
import { type Bytes, fromHex, type Head, type Ref, toHex } from '@rockpool/protocol';
import type { CircuitOffer } from '@rockpool/protocol/circuit';
import {
  CIRCUIT_ANSWER_MS,
  CIRCUIT_OVERLAP_MS,
  CONNECT_RETRY_FIRST_MS,
  CONNECT_RETRY_MAX_MS,
} from '../../limits.ts';
import type { MeshDeps, MeshDevice, MeshSelf } from '../mesh-deps.ts';
import type { Peer, PeerHandlers } from '../peer.ts';
import { relayTo, type Score } from '../scores.ts';
import { SuspectedRelays } from '../suspects.ts';
import { Circuit, type CircuitFault } from './circuit.ts';
import type { PoolCircuits } from './pool-circuits.ts';

export interface CircuitAttemptsDeps {
  readonly mesh: MeshDeps;
  readonly pool: Ref;
  readonly self: MeshSelf;
  readonly remote: MeshDevice;
  readonly score: Score;
  readonly circuits: PoolCircuits;
  /** This is true if this device has the higher id. */
  readonly isInitiator: boolean;
  /** Returns the neighbours that can relay to the remote device, best first. */
  relays(): readonly Peer[];
  onOpen(circuit: Circuit, head: Head): PeerHandlers;
  onChanged(): void;
}

/** A circuit that lasted this long did not fail because of its relay. */
const STABLE_CIRCUIT_MS = 60_000;

export class CircuitAttempts {
  active: Circuit | undefined;
  readonly #deps: CircuitAttemptsDeps;
  readonly #suspects: SuspectedRelays;
  /** Keeps all circuits that are not closed, each with the time at which it began. */
  readonly #circuits = new Map<Circuit, { readonly sinceMs: number; readonly isOwn: boolean }>();
  /** Counts the consecutive failed circuits of each relay. The map's keys are device ids in hex. */
  readonly #failures = new Map<string, number>();
  /** The delay before the first offer of a circuit, or undefined while no circuit is wanted. */
  #delayMs: number | undefined;
  #cancelPause: (() => void) | undefined;
  #cancelOverlap: (() => void) | undefined;

  constructor(deps: CircuitAttemptsDeps) {
    this.#deps = deps;
    this.#suspects = new SuspectedRelays(deps.mesh.platform.clock, toHex(deps.remote.device));
  }

  get isOpening(): boolean {
    return [...this.#circuits.keys()].some(({ isOpen }) => !isOpen);
  }

  /** After `delayMs`, keeps offering a circuit while none is open. Passing undefined stops the offers. */
  want(delayMs: number | undefined): void {
    const isNew = this.#delayMs === undefined;
    this.#delayMs = delayMs;
    if (delayMs === undefined) this.#endPause();
    else if (isNew) this.#offerAfter(delayMs);
  }

  /** Call this when a relay may have become available. */
  offerIfDue(): void {
    if (this.#delayMs === undefined || this.#cancelPause || this.#hasCircuit()) return;
    const failuresOf = ({ device }: Peer) => this.#failures.get(device) ?? 0;
    const [relay] = this.#deps.relays().toSorted((a, b) => failuresOf(a) - failuresOf(b));
    const via = relay && fromHex(relay.device);
    if (relay && via)
      this.#create(this.#deps.mesh.platform.random.bytes(16), relay, true).offer(via);
  }

  onOffer(relay: Peer, offer: CircuitOffer): void {
    this.#create(offer.circuit, relay, false).answer(offer);
  }

  /**
   * [CIR-7] This is called when a direct connection has opened. The circuit stays open briefly, so that transfers can
   * move to the direct connection.
   */
  replace(): void {
    const { active } = this;
    this.active = undefined;
    this.#failures.clear();
    this.#suspects.onAnswer(undefined);
    this.#cancelOverlap?.();
    this.#closeAllBut(active);
    if (active === undefined) return;
    const { clock } = this.#deps.mesh.platform;
    this.#cancelOverlap = clock.after(CIRCUIT_OVERLAP_MS, () => active.close());
  }

  close(): void {
    this.want(undefined);
    this.#cancelOverlap?.();
    this.#closeAllBut(undefined);
  }

  /** A circuit that the other device offered counts only once it opens, because the relay may have forged the offer. */
  #hasCircuit(): boolean {
    return [...this.#circuits].some(([circuit, { isOwn }]) => isOwn || circuit.wasOpened);
  }

  #closeAllBut(kept: Circuit | undefined): void {
    for (const circuit of [...this.#circuits.keys()]) if (circuit !== kept) circuit.close();
  }

  /** The device with the lower id waits longer, so that it offers only if the other device does not. */
  #offerAfter(delayMs: number): void {
    const { isInitiator, mesh } = this.#deps;
    this.#endPause();
    this.#cancelPause = mesh.platform.clock.after(
      delayMs + (isInitiator ? 0 : CIRCUIT_ANSWER_MS),
      () => {
        this.#cancelPause = undefined;
        this.offerIfDue();
      },
    );
  }

  #endPause(): void {
    this.#cancelPause?.();
    this.#cancelPause = undefined;
  }

  #create(id: Bytes, relay: Peer, isOwn: boolean): Circuit {
    const { mesh, pool, self, remote, score, circuits } = this.#deps;
    const circuit = new Circuit(id, {
      ...{ platform: mesh.platform, pool: pool[1], poolHead: mesh.poolHead(pool) },
      ...{ self, remote, score, relay },
      onOpen: (opened, head) => this.#onOpen(opened, head),
      onClosed: (closed, fault) => this.#onClosed(closed, fault),
      onPathChanged: () => this.#deps.onChanged(),
    });
    this.#circuits.set(circuit, { sinceMs: mesh.platform.clock.nowMs(), isOwn });
    circuits.add(circuit);
    return circuit;
  }

  #onOpen(circuit: Circuit, head: Head): PeerHandlers | undefined {
    if (this.#isPreferred(this.active) && !this.#isPreferred(circuit)) return undefined;
    const before = this.active;
    this.active = circuit;
    before?.close();
    this.#suspects.onAnswer(circuit.through);
    return this.#deps.onOpen(circuit, head);
  }

  /**
   * If both devices have offered a circuit at the same time, both keep the circuit that the device with the higher id
   * offered.
   */
  #isPreferred(circuit: Circuit | undefined): boolean {
    const current = circuit && this.#circuits.get(circuit);
    return (
      current?.isOwn === this.#deps.isInitiator && this.#ageMs(current) < 2 * CIRCUIT_ANSWER_MS
    );
  }

  #onClosed(circuit: Circuit, fault: CircuitFault | undefined): void {
    const current = this.#circuits.get(circuit);
    this.#circuits.delete(circuit);
    this.#deps.circuits.delete(circuit);
    if (this.active === circuit) this.active = undefined;
    if (fault === 'changed') circuit.relay.score?.strike(relayTo(circuit.device));
    else if (fault === 'silent') this.#suspects.add(circuit.relay);
    if (current !== undefined && (current.isOwn || circuit.wasOpened))
      this.#tryAgain(circuit, this.#ageMs(current));
    this.#deps.onChanged();
  }

  #tryAgain({ through }: Circuit, lastedMs: number): void {
    if (lastedMs > STABLE_CIRCUIT_MS) this.#failures.clear();
    const failures = this.#failures.get(through) ?? 0;
    this.#failures.set(through, failures + 1);
    const range = { firstMs: CONNECT_RETRY_FIRST_MS, maxMs: CONNECT_RETRY_MAX_MS };
    const pauseMs = backoffMs(range, failures, this.#deps.mesh.platform.random);
    if (this.#delayMs !== undefined) this.#offerAfter(pauseMs);
  }

  #ageMs({ sinceMs }: { readonly sinceMs: number }): number {
    return this.#deps.mesh.platform.clock.nowMs() - sinceMs;
  }
}
