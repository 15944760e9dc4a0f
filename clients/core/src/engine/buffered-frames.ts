// Keeps what a node says about other devices from the mesh, while this device cannot connect to them yet.

import type { ServerFrame } from '@rockpool/protocol';

const OF_PEERS: readonly ServerFrame['type'][] = ['online', 'onlineChanged', 'signal'];
/** With this many, the wait ends. */
const BUFFERED_FRAMES_MAX = 5_000;

export class BufferedFrames {
  readonly #handle: (frame: ServerFrame) => void;
  #buffered: ServerFrame[] | undefined;

  constructor(handle: (frame: ServerFrame) => void) {
    this.#handle = handle;
  }

  add(frame: ServerFrame): void {
    if (this.#buffered === undefined || !OF_PEERS.includes(frame.type)) this.#handle(frame);
    else if (this.#buffered.push(frame) >= BUFFERED_FRAMES_MAX) this.#release();
  }

  /** To be called for each new socket. It drops the frames of the former one, which are out of date. */
  async holdUntil(ready: Promise<void>): Promise<void> {
    const buffered: ServerFrame[] = [];
    this.#buffered = buffered;
    await ready.finally(() => this.#buffered === buffered && this.#release());
  }

  #release(): void {
    const buffered = this.#buffered ?? [];
    this.#buffered = undefined;
    for (const frame of buffered) this.#handle(frame);
  }
}
