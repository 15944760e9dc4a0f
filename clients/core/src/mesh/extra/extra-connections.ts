// Decides which extra connections to one device are opened and used. Loaded with the first large transfer.

import type { Bytes } from '@rockpool/protocol';
import { readExtraSignal } from '@rockpool/protocol/extra';
import type { FileConnection, Peer } from '../peer.ts';
import type { Direct } from './direct.ts';
import type { ExtraHost, ExtraParts } from './extra-host.ts';
import { EXTRA_RETRY_MS, EXTRA_SIGNALS_MAX, LONG_ROUND_TRIP_MS } from './limits.ts';
import { Parallel } from './parallel.ts';
import { signalSender } from './signal-sender.ts';

export async function loadExtraConnections(
  peer: Peer,
  parts: ExtraParts,
): Promise<ExtraConnections> {
  const host: ExtraHost = { ...parts, sendSignal: signalSender(parts.platform.clock, peer) };
  const port = parts.platform.direct;
  const direct = port && new (await import('./direct.ts')).Direct(host, port);
  return new ExtraConnections(peer, host, direct);
}

export class ExtraConnections {
  readonly #peer: Peer;
  readonly #host: ExtraHost;
  readonly #direct: Direct | undefined;
  readonly #parallel: Parallel;
  #attemptMs = Number.NEGATIVE_INFINITY;
  /** The shortest one seen: a transfer fills queues, which makes a short path seem long. */
  #roundTripMs = Number.POSITIVE_INFINITY;
  #steps: Promise<void> = Promise.resolve();
  #stepsWaiting = 0;
  #isClosed = false;

  constructor(peer: Peer, host: ExtraHost, direct: Direct | undefined) {
    this.#peer = peer;
    this.#host = host;
    this.#direct = direct;
    this.#parallel = new Parallel(host);
  }

  /** The connections on which blocks should be requested now. */
  get preferred(): readonly FileConnection[] {
    const direct = this.#direct?.connection;
    return direct === undefined ? [this.#peer, ...this.#parallel.connections] : [direct];
  }

  /** Many blocks are to be fetched. May be called for each of them. */
  open(): void {
    const nowMs = this.#host.platform.clock.nowMs();
    const isRecent = Math.abs(nowMs - this.#attemptMs) < EXTRA_RETRY_MS;
    if (isRecent || this.#direct?.connection !== undefined) return;
    this.#attemptMs = nowMs;
    this.#ifAllowed(() => {
      this.#direct?.open();
      const isLong = this.#roundTripMs >= LONG_ROUND_TRIP_MS;
      if (isLong && Number.isFinite(this.#roundTripMs)) this.#parallel.open();
    });
  }

  onSignal(body: Bytes): void {
    const signal = readExtraSignal(body);
    if (!signal.ok) return;
    const { value } = signal;
    this.#ifAllowed(() => {
      if (value.type === 'direct') this.#direct?.onSignal(value);
      else this.#parallel.onSignal(value);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#direct?.close();
    this.#parallel.close();
  }

  /** [EXT-2] Runs the steps in order, unless this device hides its address or the first connection is relayed. */
  #ifAllowed(step: () => void): void {
    if (this.#stepsWaiting >= EXTRA_SIGNALS_MAX) return;
    this.#stepsWaiting++;
    const run = async () => {
      this.#stepsWaiting--;
      const { relayed, roundTripMs } = await this.#host.first.stats();
      for (const ms of [roundTripMs, this.#peer.roundTripMs]) {
        // A platform reports 0 before it has measured.
        if (ms) this.#roundTripMs = Math.min(this.#roundTripMs, ms);
      }
      const isAllowed = relayed === false && this.#host.paths()?.relayOnly === false;
      if (isAllowed && !this.#isClosed) step();
    };
    // The first connection carries the transfer if the platform refuses a step.
    this.#steps = this.#steps.then(run).catch(() => {});
  }
}
