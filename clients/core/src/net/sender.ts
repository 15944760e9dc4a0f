// Sends file content on one connection, for all features that transfer files: pools, file links, shared folders and
// transfers to a nearby machine. The sender obeys the user's transfer limits and reports when the buffer is full.

import type { Bytes } from '@rockpool/protocol';
import { BLOCK_FRAME_PAYLOAD_BYTES } from '@rockpool/protocol';
import type { TransferLimitPort } from '../base/ports.ts';
import { BULK_BUFFER_HIGH_BYTES } from './limits.ts';

export interface Outlet {
  /** Returns false if the connection is closed. The frame's buffer may be reused after the call. */
  send(frame: Bytes): boolean;
  bufferedBytes(): number;
}

/** The user's rate limits. `Sender.send` applies them with `acquire`, and `Sender.maySend` with `consume`. */
type Limits = Partial<Pick<TransferLimitPort, 'acquire' | 'consume'>>;

export class Sender {
  readonly #outlet: Outlet;
  readonly #limits: Limits | undefined;

  constructor(outlet: Outlet, limits: Limits | undefined) {
    this.#outlet = outlet;
    this.#limits = limits;
  }

  /** When `hasSpace` is false, the caller must send no more until the connection has drained. */
  get hasSpace(): boolean {
    return this.#outlet.bufferedBytes() <= BULK_BUFFER_HIGH_BYTES;
  }

  /** Sends content in pieces that fit a frame. Resolves to false if the connection has closed. */
  async send(
    content: Bytes,
    frameOf: (piece: Bytes, offset: number) => Bytes = (piece) => piece,
  ): Promise<boolean> {
    for (let offset = 0; offset < content.length; offset += BLOCK_FRAME_PAYLOAD_BYTES) {
      const piece = content.subarray(offset, offset + BLOCK_FRAME_PAYLOAD_BYTES);
      // The rate limit applies to each piece, not to the whole content, so that the receiver sees no long pause and
      // does not time out.
      const queued = this.#limits?.acquire?.('up', piece.length);
      if (queued !== undefined) await queued;
      if (!this.#outlet.send(frameOf(piece, offset))) return false;
    }
    return true;
  }

  /**
   * Returns true, and counts the bytes, if the rate limit allows sending them immediately. This is for callers that
   * cannot await `send`. `TransferLimitPort.watch` tells them when to try again.
   */
  maySend(bytes: number): boolean {
    return this.#limits?.consume?.('up', bytes) !== false;
  }
}
