// Wraps the open channels of a parallel connection, which carries only block requests and their answers. The connection
// closes itself when it is silent or idle.

import { type Bytes, type ChannelFrame, encodeCbor, readChannelFrame } from '@rockpool/protocol';
import type { Clock } from '../../../base/ports.ts';
import { CONTROL_BUFFER_MAX_BYTES } from '../../limits.ts';
import type { ChannelWriter } from '../movable-channel.ts';
import type { FileConnection, PeerHandlers } from '../peer.ts';
import { EXTRA_CONNECTION_SILENCE_MS, EXTRA_IDLE_MS, EXTRA_PING_MS } from './limits.ts';

export interface Transport {
  readonly control: ChannelWriter;
  readonly bulk: ChannelWriter;
  close(): void;
}

const FILE_FRAMES: ReadonlySet<ChannelFrame['type']> = new Set(['request', 'proof', 'cancel']);

export class ExtraConnection implements FileConnection {
  bulkOpen = true;
  readonly #clock: Clock;
  readonly #transport: Transport;
  readonly #handlers: PeerHandlers;
  /**
   * `#silentMs` and `#idleMs` count timer periods instead of clock time, so that suspending the process does not close
   * the connection.
   */
  #silentMs = 0;
  #idleMs = 0;
  /**
   * True if part of a block has arrived since the last ping. The next ping tells the block's sender, which cannot see
   * that its kernel is still transmitting and would otherwise close the connection as idle.
   */
  #isReceiving = false;
  #cancelPing = () => {};

  constructor(clock: Clock, transport: Transport, handlers: PeerHandlers) {
    this.#clock = clock;
    this.#transport = transport;
    this.#handlers = handlers;
    this.#ping();
  }

  get bulkBufferedBytes(): number {
    return this.#transport.bulk.bufferedBytes;
  }

  send(frame: ChannelFrame): boolean {
    // The buffer fills up if the other device sends requests and does not read the answers.
    if (this.#transport.control.bufferedBytes > CONTROL_BUFFER_MAX_BYTES) this.close();
    return this.bulkOpen && this.#transport.control.send(encodeCbor(frame));
  }

  sendBulk(frame: Bytes): boolean {
    this.#idleMs = 0;
    return this.bulkOpen && this.#transport.bulk.send(frame);
  }

  onControl(bytes: Bytes): void {
    if (!this.bulkOpen) return;
    this.#silentMs = 0;
    const frame = readChannelFrame(bytes);
    if (!frame.ok) {
      if (frame.code !== 'PROTOCOL_UNKNOWN_FRAME') this.close();
    } else if (FILE_FRAMES.has(frame.value.type)) {
      this.#idleMs = 0;
      this.#handlers.onFrame(frame.value, this);
    } else if (frame.value.type === 'ping' && frame.value.time === 1) this.#idleMs = 0;
  }

  onBulk(frame: Bytes): void {
    if (!this.bulkOpen) return;
    this.#silentMs = 0;
    this.#idleMs = 0;
    this.#handlers.onBulk(frame);
  }

  /**
   * Counts a partly received frame as activity. On a slow path one frame takes longer than the silence timeout, and on
   * a socket the pings wait behind that frame.
   */
  onBulkPart(): void {
    this.#silentMs = 0;
    this.#idleMs = 0;
    this.#isReceiving = true;
  }

  onDrained(): void {
    if (this.bulkOpen) this.#handlers.onBulkDrained();
  }

  close(): void {
    if (!this.bulkOpen) return;
    this.bulkOpen = false;
    this.#cancelPing();
    this.#transport.close();
    // The callback is deferred, because `close` may run within `send`, whose caller is in the middle of a request.
    void Promise.resolve().then(() => this.#handlers.onExtraClosed(this));
  }

  #ping(): void {
    this.#cancelPing = this.#clock.after(EXTRA_PING_MS, () => {
      this.#silentMs += EXTRA_PING_MS;
      this.#idleMs += EXTRA_PING_MS;
      if (this.#silentMs >= EXTRA_CONNECTION_SILENCE_MS || this.#idleMs >= EXTRA_IDLE_MS)
        this.close();
      else this.#ping();
    });
    this.send({ type: 'ping', time: Number(this.#isReceiving) });
    this.#isReceiving = false;
  }
}
