// Represents another device in one pool to which this device is or should be connected: directly, or else by a circuit
// (an encrypted tunnel through a third device).

import { type Head, toHex } from '@rockpool/protocol';
import type { DeviceView } from '../../view/pool.ts';
import { CONNECT_TIMEOUT_MS, IDLE_CONNECTION_MS } from '../limits.ts';
import { CircuitAttempts, type CircuitAttemptsDeps } from './circuits/circuit-attempts.ts';
import { DirectAttempts, type DirectAttemptsDeps } from './direct-attempts.ts';
import type { Peer, PeerHandlers } from './peer.ts';

export type DevicePath = Pick<
  DeviceView,
  'path' | 'throughDeviceId' | 'roundTripMs' | 'error' | 'isSilent'
>;

export interface TargetDeps
  extends Omit<DirectAttemptsDeps, 'hasCircuit' | 'onAuthenticated'>,
    Pick<CircuitAttemptsDeps, 'circuits' | 'relays'> {
  onPeer(peer: Peer, head: Head): PeerHandlers;
}

export class Target {
  /** The other device's id, in hex. */
  readonly id: string;
  readonly direct: DirectAttempts;
  readonly circuit: CircuitAttempts;
  /** The last time at which either side wanted the connection, or the connection carried a file or a circuit. */
  neededMs: number;
  /** The time at which the target was created, or its connection last carried records, a file or a circuit. */
  busyMs: number;
  readonly #deps: TargetDeps;
  readonly #handlers = new WeakMap<Peer, PeerHandlers>();
  #circuitDelayMs: number | undefined;

  constructor(deps: TargetDeps) {
    this.#deps = deps;
    this.id = toHex(deps.remote.device);
    this.neededMs = deps.mesh.platform.clock.nowMs();
    this.busyMs = this.neededMs;
    const onChanged = () => this.#onChanged();
    this.direct = new DirectAttempts({
      ...deps,
      onChanged,
      hasCircuit: () => this.circuit.active !== undefined,
      onAuthenticated: (connection, head) => {
        this.circuit.want(undefined);
        this.circuit.replace();
        return this.#onPeer(connection, head);
      },
    });
    this.circuit = new CircuitAttempts({
      ...deps,
      onChanged,
      isInitiator: this.direct.isInitiator,
      onOpen: (circuit, head) => this.#onPeer(circuit, head),
    });
  }

  get peer(): Peer | undefined {
    return this.direct.active ?? this.circuit.active;
  }

  /** A target that is still connecting counts as idle only after the full connection timeout. */
  get isIdle(): boolean {
    const { peer } = this;
    const sinceMs = Math.max(this.busyMs, peer?.bulkMovedMs ?? 0);
    const limitMs = peer === undefined ? CONNECT_TIMEOUT_MS : IDLE_CONNECTION_MS;
    return this.#deps.mesh.platform.clock.nowMs() - sinceMs >= limitMs;
  }

  /** `isOnline` is true if the servers report the device as online. */
  path(isOnline: boolean): DevicePath {
    const { peer, direct } = this;
    if (peer !== undefined) {
      const { roundTripMs, relayed, through } = peer;
      return {
        path: relayed || through !== undefined ? 'relayed' : 'direct',
        ...(through === undefined ? {} : { throughDeviceId: through }),
        ...(roundTripMs === undefined ? {} : { roundTripMs: Math.round(roundTripMs) }),
        ...(peer.score?.isSilent?.() && { isSilent: true }),
      };
    }
    if (!isOnline) return { path: 'offline' };
    return direct.error ? { path: 'unreachable', error: direct.error } : { path: 'connecting' };
  }

  /**
   * Offers a circuit once there has been no direct connection for `delayMs`. If `delayMs` is undefined, no circuit is
   * offered.
   */
  wantCircuit(delayMs: number | undefined): void {
    this.#circuitDelayMs = delayMs;
    this.circuit.want(this.direct.active === undefined ? delayMs : undefined);
  }

  /** Lets downloads request blocks from the device again, after it was suspended for failing to deliver them. */
  onRestEnded(): void {
    const { peer } = this;
    if (peer?.bulkOpen) this.#handlers.get(peer)?.onBulkOpen();
  }

  close(): void {
    this.#circuitDelayMs = undefined;
    this.circuit.close();
    this.direct.close();
  }

  #onPeer(peer: Peer, head: Head): PeerHandlers {
    const handlers = this.#deps.onPeer(peer, head);
    this.#handlers.set(peer, handlers);
    this.#onChanged();
    return handlers;
  }

  #onChanged(): void {
    this.wantCircuit(this.#circuitDelayMs);
    this.#deps.onChanged();
  }
}
