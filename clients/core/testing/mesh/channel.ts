// One end of a reliable, ordered data channel. Loss delays frames; a broken path holds them back.

import type { Bytes } from '@rockpool/protocol';
import type { Channel, ChannelEvents } from '../../src/ports.ts';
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
  readonly protocol: string;
  events: ChannelEvents | undefined;
  remote: SimChannel | undefined;
  bufferedBytes = 0;
  readonly #path: ChannelPath;
  #frames: { readonly bytes: Bytes; readonly arrivalMs: number }[] = [];
  /** When all frames so far have left the machine. */
  #sentMs = 0;

  constructor(path: ChannelPath, label: string, protocol: string) {
    this.#path = path;
    this.label = label;
    this.protocol = protocol;
  }

  send(frame: Bytes): boolean {
    if (this.remote === undefined || this.events === undefined) return false;
    const { machine, network } = this.#path;
    const bytes = machine.tamper ? machine.tamper(this.label, frame.slice()) : frame.slice();
    if (bytes === undefined) return true;
    if (this.#frames.length === 0) machine.busyChannels++;
    const nowMs = network.clock.nowMs();
    const sendingMs = (bytes.length * machine.busyChannels) / machine.bytesPerMs;
    this.#sentMs = Math.max(nowMs, this.#sentMs) + sendingMs;
    const other = this.remote.#path.machine;
    let arrivalMs = Math.floor(this.#sentMs) + machine.delayMs + other.delayMs;
    while (network.dice.chance(machine.loss + other.loss)) arrivalMs += RETRANSMISSION_MS;
    this.#frames.push({ bytes, arrivalMs });
    this.bufferedBytes += bytes.length;
    network.clock.after(arrivalMs - nowMs, () => this.deliver());
    return true;
  }

  /** Hands the other end what has arrived. */
  deliver(): void {
    const nowMs = this.#path.network.clock.nowMs();
    for (let next = this.#frames[0]; next && next.arrivalMs <= nowMs; next = this.#frames[0]) {
      if (this.#path.reached === undefined) return;
      this.#frames.shift();
      if (this.#frames.length === 0) this.#path.machine.busyChannels--;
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
    if (this.#frames.length > 0) this.#path.machine.busyChannels--;
    this.#frames = [];
    this.events = undefined;
    this.remote = undefined;
  }
}
