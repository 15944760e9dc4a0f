// Decides which extra connections (parallel WebRTC connections or TLS sockets) to open to one device, beside the first
// WebRTC connection, to speed up file transfers. A browser loads this module with the first large transfer.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { Bytes } from '@rockpool/protocol';
import { readExtraSignal } from '@rockpool/protocol/extra';
import type { PathMeasurement } from '../../../base/network/measurement.ts';
import type { FileConnection, Peer } from '../peer.ts';
import type { ExtraComponents, ExtraDeps } from './extra-deps.ts';
import {
  EXTRA_RETRY_MS,
  EXTRA_SIGNALS_MAX,
  LONG_ROUND_TRIP_MS,
  MOVE_PAUSE_MAX_MS,
} from './limits.ts';
import { ParallelConnections } from './parallel.ts';
import { signalSender } from './signal-sender.ts';
import type { TlsSockets } from './tls-sockets.ts';

export async function loadExtraConnections(
  peer: Peer,
  components: ExtraComponents,
): Promise<ExtraConnections> {
  const { clock } = components.platform;
  const deps: ExtraDeps = {
    ...components,
    sendSignal: signalSender(clock, peer),
    onBulkMoved() {
      peer.bulkMovedMs = clock.nowMs();
    },
  };
  const port = components.isBetweenPrograms ? components.platform.direct : undefined;
  const tls = port && new (await import('./tls-sockets.ts')).TlsSockets(deps, port);
  return new ExtraConnections(peer, deps, tls);
}

export class ExtraConnections {
  readonly #peer: Peer;
  readonly #deps: ExtraDeps;
  readonly #tls: TlsSockets | undefined;
  readonly #parallel: ParallelConnections;
  #attemptMs = Number.NEGATIVE_INFINITY;
  /**
   * The shortest round-trip time seen so far. The minimum is used because a transfer fills queues, which makes a short
   * path seem long.
   */
  #roundTripMs = Number.POSITIVE_INFINITY;
  readonly #steps = new SerialQueue();
  #stepsWaiting = 0;
  #isClosed = false;
  #cancelMove = () => {};

  constructor(peer: Peer, deps: ExtraDeps, tls: TlsSockets | undefined) {
    this.#peer = peer;
    this.#deps = deps;
    this.#tls = tls;
    this.#parallel = new ParallelConnections(deps);
  }

  /** The connections on which blocks should be requested now. */
  get preferred(): readonly FileConnection[] {
    return [this.#peer, ...(this.#tls?.parallel?.usable ?? this.#parallel.connections)];
  }

  /** Tries to move the first connection from WebRTC to TLS, and retries with growing pauses. */
  move(pauseMs = EXTRA_RETRY_MS): void {
    if (this.#isClosed || this.#tls?.hasMoved) return;
    const again = () => this.move(Math.min(4 * pauseMs, MOVE_PAUSE_MAX_MS));
    this.#cancelMove = this.#deps.platform.clock.after(pauseMs, again);
    this.#enqueueIfAllowed((path) => this.#tls?.open(path));
  }

  /** Opens the extra connections that help when many blocks are to be fetched. It is safe to call this method for every block. */
  open(): void {
    this.#trackRoundTrip(this.#peer.roundTripMs);
    if (this.#hasLongRoundTrip && !this.#isClosed) this.#tls?.parallel?.open();
    const nowMs = this.#deps.platform.clock.nowMs();
    const isRecent = Math.abs(nowMs - this.#attemptMs) < EXTRA_RETRY_MS;
    if (isRecent || this.#tls?.hasMoved) return;
    this.#attemptMs = nowMs;
    this.#enqueueIfAllowed((path) => {
      this.#tls?.open(path);
      if (this.#hasLongRoundTrip) this.#parallel.open();
    });
  }

  onSignal(body: Bytes): void {
    const signal = readExtraSignal(body);
    if (!signal.ok) return;
    const { value } = signal;
    if (value.type === 'sockets') {
      if (!this.#isClosed) this.#tls?.parallel?.onSignal(value);
      return;
    }
    this.#enqueueIfAllowed((path) => {
      if (value.type === 'direct') this.#tls?.onSignal(value, path);
      else this.#parallel.onSignal(value);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelMove();
    this.#tls?.close();
    this.#parallel.close();
  }

  get #hasLongRoundTrip(): boolean {
    return this.#roundTripMs >= LONG_ROUND_TRIP_MS && Number.isFinite(this.#roundTripMs);
  }

  #trackRoundTrip(ms: number | undefined): void {
    // A platform reports 0 until it has measured the round-trip time.
    if (ms) this.#roundTripMs = Math.min(this.#roundTripMs, ms);
  }

  /**
   * [EXT-2] Queues a step, so that steps run in order. The step is skipped if this device hides its address, or if the
   * first connection is relayed or has moved to TLS.
   */
  #enqueueIfAllowed(step: (path: PathMeasurement) => void): void {
    if (this.#stepsWaiting >= EXTRA_SIGNALS_MAX) return;
    this.#stepsWaiting++;
    const run = async () => {
      this.#stepsWaiting--;
      const path = await this.#deps.first.stats();
      for (const ms of [path.roundTripMs, this.#peer.roundTripMs]) this.#trackRoundTrip(ms);
      const isAllowed = path.relayed === false && this.#deps.paths()?.relayOnly === false;
      const isOpen = !this.#isClosed && this.#peer.bulkOpen;
      if (isAllowed && isOpen && !this.#tls?.hasMoved) step(path);
    };
    // A failed step is ignored: if the platform refuses the step, the first connection carries the transfer.
    this.#steps.run(run).catch(() => {});
  }
}
