// Buffers a node's frames about other devices while this device cannot connect to those devices yet, so that the mesh
// gets the frames later.

import type { ServerFrame } from '@rockpool/protocol';

const PEER_FRAME_TYPES: readonly ServerFrame['type'][] = ['online', 'onlineChanged', 'signal'];
/** When this many frames are buffered, they are released without further waiting. */
const BUFFERED_FRAMES_MAX = 5_000;

export class BufferedFrames {
  readonly #handle: (frame: ServerFrame) => void;
  #buffered: ServerFrame[] | undefined;

  constructor(handle: (frame: ServerFrame) => void) {
    this.#handle = handle;
  }

  add(frame: ServerFrame): void {
    if (this.#buffered === undefined || !PEER_FRAME_TYPES.includes(frame.type)) this.#handle(frame);
    else if (this.#buffered.push(frame) >= BUFFERED_FRAMES_MAX) this.#release();
  }

  /** Must be called for each new socket. The buffered frames of the former socket are out of date, and are dropped. */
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
