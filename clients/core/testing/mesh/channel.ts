// One end of a reliable, ordered data channel. Loss delays frames; a broken path holds them back.

import type { Bytes } from '@rockpool/protocol';
import type { Channel, ChannelEvents } from '../../src/base/ports.ts';
import type { Machine, Network } from './network.ts';

const LOW_MARK_BYTES = 256 * 1024;
const RETRANSMISSION_MS = 300;

export interface ChannelPath {
  readonly network: Pick<Network, 'clock' | 'dice'>;
  readonly machine: Machine;
  /** Undefined while no packet gets through. */
  readonly reached: Machine | undefined;
}

export class SimChannel implements Channel {
  readonly label: string;
  events: ChannelEvents | undefined;
  remote: SimChannel | undefined;
  bufferedBytes = 0;
  readonly #path: ChannelPath;
  #frames: { readonly bytes: Bytes; readonly arrivalMs: number }[] = [];
  /** The bulk channels of a machine share its rate. */
  #unsent: Bytes[] = [];
  /** Other channels wait only for their own frames, which have left the machine at this time. */
  #sentMs = 0;

  constructor(path: ChannelPath, label: string) {
    this.#path = path;
    this.label = label;
  }

  send(frame: Bytes): boolean {
    if (this.remote === undefined || this.events === undefined) return false;
    const { machine, network } = this.#path;
    const bytes = machine.tamper ? machine.tamper(this.label, frame.slice()) : frame.slice();
    if (bytes === undefined) return true;
    this.bufferedBytes += bytes.length;
    if (this.label === 'bulk') {
      if (this.#unsent.push(bytes) === 1) this.#waitForTurn();
    } else {
      const nowMs = network.clock.nowMs();
      this.#sentMs = Math.max(nowMs, this.#sentMs) + bytes.length / machine.bytesPerMs;
      this.#travel(bytes, Math.floor(this.#sentMs) - nowMs);
    }
    return true;
  }

  #waitForTurn(): void {
    const { machine, network } = this.#path;
    const sendFrame = () =>
      network.clock.after((this.#unsent[0]?.length ?? 0) / machine.bytesPerMs, () => {
        const bytes = this.#unsent.shift();
        if (bytes !== undefined) this.#travel(bytes, 0);
        if (this.#unsent.length > 0) this.#waitForTurn();
        machine.turns.shift();
        machine.turns[0]?.();
      });
    if (machine.turns.push(sendFrame) === 1) sendFrame();
  }

  #travel(bytes: Bytes, sendingMs: number): void {
    const { machine, network } = this.#path;
    const other = this.remote ? this.remote.#path.machine : machine;
    let tookMs = sendingMs + machine.delayMs + other.delayMs;
    while (network.dice.chance(machine.loss + other.loss)) tookMs += RETRANSMISSION_MS;
    this.#frames.push({ bytes, arrivalMs: network.clock.nowMs() + tookMs });
    network.clock.after(tookMs, () => this.deliver());
  }

  /** Hands the other end what has arrived. */
  deliver(): void {
    const nowMs = this.#path.network.clock.nowMs();
    for (let next = this.#frames[0]; next && next.arrivalMs <= nowMs; next = this.#frames[0]) {
      if (this.#path.reached === undefined) return;
      this.#frames.shift();
      const before = this.bufferedBytes;
      this.bufferedBytes -= next.bytes.length;
      this.remote?.events?.onMessage(next.bytes);
      if (before > LOW_MARK_BYTES && this.bufferedBytes <= LOW_MARK_BYTES) this.events?.onDrained();
    }
  }

  /** Frames that are on their way are lost. */
  close(): void {
    const { network, machine, reached } = this.#path;
    const { remote } = this;
    this.end();
    if (reached === undefined || remote === undefined) return;
    network.clock.after(machine.delayMs + reached.delayMs, () => {
      const { events } = remote;
      remote.end();
      events?.onClose();
    });
  }

  /** Closes this end, and tells nobody. */
  end(): void {
    this.#unsent = [];
    this.#frames = [];
    this.events = undefined;
    this.remote = undefined;
  }
}
