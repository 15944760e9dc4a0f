// Keeps what a node says about other devices from the mesh, while this device cannot connect to them yet.

import type { ServerFrame } from '@rockpool/protocol';

const OF_PEERS: readonly ServerFrame['type'][] = ['online', 'onlineChanged', 'signal'];
/** With this many, the wait ends. */
const HELD_FRAMES_MAX = 5_000;

export class HeldFrames {
  readonly #handle: (frame: ServerFrame) => void;
  #held: ServerFrame[] | undefined;

  constructor(handle: (frame: ServerFrame) => void) {
    this.#handle = handle;
  }

  add(frame: ServerFrame): void {
    if (this.#held === undefined || !OF_PEERS.includes(frame.type)) this.#handle(frame);
    else if (this.#held.push(frame) >= HELD_FRAMES_MAX) this.#release();
  }

  /** To be called for each new socket. It drops the frames of the former one, which are out of date. */
  async holdUntil(ready: Promise<void>): Promise<void> {
    const held: ServerFrame[] = [];
    this.#held = held;
    await ready.finally(() => this.#held === held && this.#release());
  }

  #release(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const frame of held) this.#handle(frame);
  }
}
