// Adapts a native data channel to the engine's interface. The library may call back after this side has closed the
// connection; such late events are ignored.

import type { Channel, ChannelEvents } from '@rockpool/client-core';
import type { DataChannel } from 'node-datachannel';

/** The engine sends more once at most this much is buffered, as in browsers. */
const BUFFERED_LOW_BYTES = 256 * 1024;

export class NativeChannel implements Channel {
  readonly label: string;
  readonly #native: DataChannel;
  #events: ChannelEvents | undefined;
  #ended = false;

  constructor(native: DataChannel) {
    this.#native = native;
    this.label = native.getLabel();
    // Every channel needs this handler, even one that nobody listens to, because it prevents garbage collection until the
    // channel has closed. Otherwise the library's cleanup() would access freed memory.
    native.onClosed(() => {
      if (this.#ended) return;
      this.#ended = true;
      this.#events?.onClose();
    });
  }

  get bufferedBytes(): number {
    return this.#ended ? 0 : this.#native.bufferedAmount();
  }

  /** Must be called in the same event loop turn in which the channel is created or announced, or messages are lost. */
  listen(events: ChannelEvents): void {
    const native = this.#native;
    this.#events = events;
    let opened = false;
    // `onOpen` is reported only once, because a channel that the other side created is already open, but the library
    // may still report the opening later.
    const open = () => {
      if (opened || this.#ended) return;
      opened = true;
      events.onOpen();
    };
    native.setBufferedAmountLowThreshold(BUFFERED_LOW_BYTES);
    native.onOpen(open);
    native.onBufferedAmountLow(() => {
      if (!this.#ended) events.onDrained();
    });
    native.onMessage((message) => {
      if (!this.#ended && typeof message !== 'string') events.onMessage(plainBytes(message));
    });
    if (native.isOpen()) open();
  }

  send(frame: Uint8Array): boolean {
    if (this.#ended || !this.#native.isOpen()) return false;
    try {
      // The result is ignored, because it only says whether the frame was sent at once or buffered.
      this.#native.sendMessageBinary(frame);
      return true;
    } catch {
      return false; // The channel is closing, or the frame is larger than the other side accepts.
    }
  }

  close(): void {
    if (!this.#ended) this.#native.close();
  }

  /** Stops all events. Called when the connection has closed. */
  end(): void {
    this.#ended = true;
  }
}

/** Returns a plain Uint8Array, because the slice() of a Buffer shares its memory instead of copying. */
function plainBytes(message: Buffer | ArrayBuffer): Uint8Array {
  if (message instanceof ArrayBuffer) return new Uint8Array(message);
  return new Uint8Array(message.buffer, message.byteOffset, message.byteLength);
}
