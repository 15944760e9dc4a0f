// One end of a data channel of the fake peer network.

import type { Channel, ChannelEvents } from '../src/base/ports.ts';
import type { FakeLinks } from './fake-links.ts';
import type { VirtualTime } from './virtual-time.ts';

const LOW_MARK_BYTES = 256 * 1024;
/** Bytes per event-loop turn and channel. */
const BYTES_PER_TURN = 256 * 1024;

export type Tamper = (label: string, frame: Uint8Array, sender: object) => Uint8Array | undefined;

interface Network {
  readonly time: VirtualTime;
  readonly links: FakeLinks | undefined;
  bytesCarried: number;
  readonly tamper: Tamper;
}

export class FakeChannel implements Channel {
  readonly label: string;
  readonly #network: Network;
  readonly #connection: { readonly owner: object };
  events: ChannelEvents | undefined;
  remoteEnd: FakeChannel | undefined;
  open = false;
  isReachable = true;
  bufferedBytes = 0;
  #queue: Uint8Array[] = [];
  #isDelivering = false;

  constructor(
    network: Network,
    connection: { readonly owner: object },
    label: string,
    events: ChannelEvents | undefined,
  ) {
    this.#network = network;
    this.#connection = connection;
    this.label = label;
    this.events = events;
  }

  send(frame: Uint8Array): boolean {
    if (!this.open) return false;
    this.#queue.push(frame.slice());
    this.bufferedBytes += frame.length;
    this.pump();
    return true;
  }

  close(): void {
    this.remoteEnd?.closeThisEnd();
    this.closeThisEnd();
  }

  closeThisEnd(): void {
    if (!this.open && this.events === undefined) return;
    this.open = false;
    const { events } = this;
    this.events = undefined;
    this.#queue = [];
    if (events !== undefined) this.#network.time.defer(() => events.onClose());
  }

  losePower(): void {
    if (this.remoteEnd !== undefined) this.remoteEnd.remoteEnd = undefined;
    this.remoteEnd = undefined;
    this.events = undefined;
  }

  pump(): void {
    if (this.#isDelivering || this.#queue.length === 0 || !this.isReachable) return;
    // After a simulated power failure nobody receives the frames, and trying again would never end.
    if (this.remoteEnd === undefined) return;
    this.#isDelivering = true;
    if (this.#network.links !== undefined) {
      this.#sendOver(this.#network.links);
      return;
    }
    this.#network.time.defer(() => {
      this.#isDelivering = false;
      this.#deliver();
      this.pump();
    });
  }

  #sendOver(links: FakeLinks): void {
    const { time } = this.#network;
    const frame = this.#queue.shift() ?? new Uint8Array(0);
    time.after(links.reserve(this.#connection, frame.length, time.nowMs()), () => {
      this.#isDelivering = false;
      this.#network.bytesCarried += frame.length;
      time.after(links.delayMs, () => {
        const carried = this.#network.tamper(this.label, frame, this.#connection.owner);
        if (carried !== undefined) this.remoteEnd?.events?.onMessage(carried);
      });
      const before = this.bufferedBytes;
      this.bufferedBytes -= frame.length;
      if (before > LOW_MARK_BYTES && this.bufferedBytes <= LOW_MARK_BYTES) this.events?.onDrained();
      this.pump();
    });
  }

  #deliver(): void {
    let budget = BYTES_PER_TURN;
    while (budget > 0 && this.open && this.isReachable && this.remoteEnd?.events !== undefined) {
      const frame = this.#queue.shift();
      if (frame === undefined) break;
      budget -= frame.length;
      this.#network.bytesCarried += frame.length;
      const before = this.bufferedBytes;
      this.bufferedBytes -= frame.length;
      const carried = this.#network.tamper(this.label, frame, this.#connection.owner);
      if (carried !== undefined) this.remoteEnd.events.onMessage(carried.slice());
      if (before > LOW_MARK_BYTES && this.bufferedBytes <= LOW_MARK_BYTES) this.events?.onDrained();
    }
  }
}
