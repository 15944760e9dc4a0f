// [APP-12] Messages of any size over one data channel. The first piece of each begins with its kind and its length.

import type { Bytes } from '@rockpool/protocol';
import { ROOM_MESSAGE_BYTES_MAX } from '@rockpool/protocol/limits';
import type { Channel } from '../../core/src/base/ports.ts';
import { RoomError } from './room-error.ts';

export const KIND = { bytes: 0, json: 1, signal: 2, bye: 3 } as const;
const HEADER_BYTES = 5;
const PIECE_BYTES = 64 * 1024;
const BUFFERED_BYTES_MAX = 1024 * 1024;

/** It copies `content`, so the caller may change that at once. */
export function pack(kind: number, content: Bytes = new Uint8Array()): Bytes {
  if (content.length > ROOM_MESSAGE_BYTES_MAX)
    throw new RoomError('APP_TOO_LARGE', `${content.length} bytes`);
  const packed = new Uint8Array(HEADER_BYTES + content.length);
  packed[0] = kind;
  new DataView(packed.buffer).setUint32(1, content.length);
  packed.set(content, HEADER_BYTES);
  return packed;
}

export function packData(data: unknown): Bytes {
  if (data instanceof ArrayBuffer) return pack(KIND.bytes, new Uint8Array(data));
  if (ArrayBuffer.isView(data))
    return pack(KIND.bytes, new Uint8Array(data.buffer, data.byteOffset, data.byteLength));
  return pack(KIND.json, new TextEncoder().encode(jsonOf(data)));
}

function jsonOf(data: unknown): string {
  let cause: unknown;
  try {
    // JSON.stringify would turn these into an empty object.
    const isOpaque = data instanceof Blob || data instanceof Map || data instanceof Set;
    const text: string | undefined = isOpaque ? undefined : JSON.stringify(data);
    if (text !== undefined) return text;
  } catch (error) {
    cause = error;
  }
  throw new RoomError('APP_USAGE', 'send takes JSON or bytes', cause);
}

export class Outbox {
  readonly #channel: Channel;
  readonly #queue: { rest: Bytes; readonly done: (isSent: boolean) => void }[] = [];

  constructor(channel: Channel) {
    this.#channel = channel;
  }

  /** False if the connection ends before it has taken the whole message. */
  send(packed: Bytes): Promise<boolean> {
    return new Promise((done) => {
      this.#queue.push({ rest: packed, done });
      this.flush();
    });
  }

  flush(): void {
    for (
      let next = this.#queue[0];
      next && this.#channel.bufferedBytes < BUFFERED_BYTES_MAX;
      next = this.#queue[0]
    ) {
      // Only a channel that is closing refuses, and its end follows.
      if (!this.#channel.send(next.rest.subarray(0, PIECE_BYTES))) return;
      next.rest = next.rest.subarray(PIECE_BYTES);
      if (next.rest.length === 0) this.#queue.shift()?.done(true);
    }
  }

  end(): void {
    for (const { done } of this.#queue.splice(0)) done(false);
  }
}

export class Inbox {
  #message: { readonly kind: number; readonly content: Bytes } | undefined;
  #filled = 0;

  /** Returns the message that this piece completes, if any. */
  add(piece: Bytes): { readonly kind: number; readonly content: Bytes } | 'broken' | undefined {
    let rest = piece;
    if (this.#message === undefined) {
      if (piece.length < HEADER_BYTES) return 'broken';
      const header = new DataView(piece.buffer, piece.byteOffset);
      if (header.getUint32(1) > ROOM_MESSAGE_BYTES_MAX) return 'broken';
      this.#message = { kind: header.getUint8(0), content: new Uint8Array(header.getUint32(1)) };
      this.#filled = 0;
      rest = piece.subarray(HEADER_BYTES);
    }
    const message = this.#message;
    if (this.#filled + rest.length > message.content.length) return 'broken';
    message.content.set(rest, this.#filled);
    this.#filled += rest.length;
    if (this.#filled < message.content.length) return undefined;
    this.#message = undefined;
    return message;
  }
}
