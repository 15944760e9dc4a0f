// [EXT-6] Opens additional WebRTC connections to one device. The channels of one connection share a congestion window,
// which a lost packet halves and each round trip grows by one packet. So on a long path with loss, each connection adds
// throughput.

import type { ExtraSignal } from '@rockpool/protocol/extra';
import type { PeerConnectionPort } from '../../../base/ports.ts';
import type { ExtraConnection } from './extra-connection.ts';
import type { ExtraDeps } from './extra-deps.ts';
import {
  EXTRA_OPEN_TIMEOUT_MS,
  PARALLEL_CONNECTIONS_MAX,
  PARALLEL_CONNECTIONS_TOTAL_MAX,
} from './limits.ts';
import { ParallelConnection } from './parallel-connection.ts';

/**
 * Counts this device's parallel connections to all peers. The key is the platform's WebRTC adapter, because tests run
 * many devices in one process.
 */
const connectionTotals = new WeakMap<PeerConnectionPort, number>();

export class ParallelConnections {
  readonly #deps: ExtraDeps;
  readonly #connections = new Map<number, ParallelConnection>();
  #nextNumber = 0;
  /** The creation times of the most recent connections. */
  #createdMs: number[] = [];

  constructor(deps: ExtraDeps) {
    this.#deps = deps;
  }

  get connections(): readonly ExtraConnection[] {
    return [...this.#connections.values()].flatMap(({ usable }) => usable ?? []);
  }

  /** Opens the missing parallel connections. Only the initiator of the first connection offers, so that offers never cross. */
  open(): void {
    if (this.#connections.size >= PARALLEL_CONNECTIONS_MAX) return;
    if (!this.#deps.parties.initiator) this.#deps.sendSignal({ type: 'more' });
    else for (let i = 0; i < PARALLEL_CONNECTIONS_MAX; i++) this.#create(this.#nextNumber);
  }

  onSignal(signal: Exclude<ExtraSignal, { type: 'direct' | 'sockets' }>): void {
    const { initiator } = this.#deps.parties;
    if (signal.type === 'more') {
      if (initiator) this.open();
      return;
    }
    const isOffer = signal.type === 'description' && signal.role === 'offer';
    if (isOffer && !initiator && signal.number >= this.#nextNumber) this.#create(signal.number);
    this.#connections.get(signal.number)?.onSignal(signal);
  }

  close(): void {
    for (const connection of [...this.#connections.values()]) connection.close();
  }

  #create(number: number): void {
    const { peers, clock } = this.#deps.platform;
    const paths = this.#deps.paths();
    const nowMs = clock.nowMs();
    this.#createdMs = this.#createdMs.filter((ms) => Math.abs(nowMs - ms) < EXTRA_OPEN_TIMEOUT_MS);
    const count = Math.max(this.#connections.size, this.#createdMs.length);
    const total = connectionTotals.get(peers) ?? 0;
    if (count >= PARALLEL_CONNECTIONS_MAX || total >= PARALLEL_CONNECTIONS_TOTAL_MAX) return;
    if (paths === undefined || paths.relayOnly) return;
    this.#nextNumber = number + 1;
    this.#createdMs.push(nowMs);
    const onClosed = () => {
      this.#connections.delete(number);
      connectionTotals.set(peers, (connectionTotals.get(peers) ?? 1) - 1);
    };
    // Parallel connections do not use TURN, because a relay has few allocations, which are needed by devices that have
    // no other path.
    const direct = { ...paths, turn: undefined };
    this.#connections.set(number, new ParallelConnection(this.#deps, number, direct, onClosed));
    connectionTotals.set(peers, total + 1);
  }
}
