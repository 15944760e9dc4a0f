// Measures packet loss to another device and back, with small messages on a channel without retransmission. The
// platforms' own statistics are not comparable: browsers expose few STUN checks, and libdatachannel counts no checks.

import type { Bytes } from '@rockpool/protocol';
import type { Channel, ChannelEvents, Clock } from '../../base/ports.ts';

export const PROBE_LABEL = 'probe';

/** This many probes measure the loss in steps of 2 percent. */
const PROBE_COUNT = 50;
const INTERVAL_MS = 20;
/** Replies are awaited for this long after the last probe, which is longer than any usable round trip. */
const ANSWER_WAIT_MS = 1_000;
/** No probe or answer is sent while more than this many bytes are buffered. */
const BUFFERED_BYTES_MAX = 4_096;

const FRAME_BYTES = 5;
const ASK = 0;
const ANSWER = 1;

export class PathProbe {
  readonly #clock: Clock;
  readonly #isAuthenticated: () => boolean;
  #channel: Channel | undefined;
  #open = false;
  #next = 0;
  #pendingProbes = new Set<number>();

  /** Probes are ignored until `isAuthenticated` reports that the other device is authenticated. */
  constructor(clock: Clock, isAuthenticated: () => boolean) {
    this.#clock = clock;
    this.#isAuthenticated = isAuthenticated;
  }

  /** Returns false if a channel is already attached. */
  attach(channel: Channel): boolean {
    if (this.#channel !== undefined) return false;
    this.#channel = channel;
    return true;
  }

  events(): ChannelEvents {
    return {
      onOpen: () => {
        this.#open = true;
      },
      onMessage: (frame) => this.#receive(frame),
      onClose: () => {
        this.#open = false;
      },
      onDrained: () => {},
    };
  }

  /** Returns the share of probes without a reply, from 0 to 1, or undefined if the other device does not support probes. */
  async lossRatio(): Promise<number | undefined> {
    const awaited = new Set<number>();
    this.#pendingProbes = awaited;
    for (let sent = 0; sent < PROBE_COUNT; sent += 1) {
      if (!this.#open || this.#pendingProbes !== awaited) return undefined;
      this.#next = (this.#next + 1) >>> 0;
      awaited.add(this.#next);
      this.#send(ASK, this.#next);
      await this.#wait(INTERVAL_MS);
    }
    if (awaited.size > 0) await this.#wait(ANSWER_WAIT_MS);
    return this.#open ? awaited.size / PROBE_COUNT : undefined;
  }

  #receive(frame: Bytes): void {
    if (frame.length !== FRAME_BYTES || !this.#isAuthenticated()) return;
    const view = new DataView(frame.buffer, frame.byteOffset, frame.byteLength);
    const number = view.getUint32(1);
    if (frame[0] === ASK) this.#send(ANSWER, number);
    else if (frame[0] === ANSWER) this.#pendingProbes.delete(number);
  }

  #send(kind: number, number: number): void {
    if (this.#channel === undefined || this.#channel.bufferedBytes > BUFFERED_BYTES_MAX) return;
    const frame = new Uint8Array(FRAME_BYTES);
    frame[0] = kind;
    new DataView(frame.buffer).setUint32(1, number);
    this.#channel.send(frame);
  }

  #wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.#clock.after(delayMs, resolve));
  }
}
