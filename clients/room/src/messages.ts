// [APP-12] Messages of any size over one data channel. Each begins with its kind and its length.

import { type Bytes, concatBytes } from '@rockpool/protocol';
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
    const text: string | undefined = JSON.stringify(data, refuseOpaque);
    if (text !== undefined) return text;
  } catch (error) {
    cause = error;
  }
  throw new RoomError('APP_USAGE', 'send takes JSON or bytes, and no bytes within JSON', cause);
}

/** JSON.stringify would turn these into plain objects. `value` is what `toJSON` has made of a Buffer. */
function refuseOpaque(this: Record<string, unknown>, key: string, value: unknown): unknown {
  if (typeof value !== 'object') return value;
  const isOpaque = [Blob, Map, Set, ArrayBuffer].some((kind) => value instanceof kind);
  if (isOpaque || ArrayBuffer.isView(this[key])) throw new TypeError(`"${key}" is not JSON`);
  return value;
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
      // A channel's cost is mostly per piece, so messages that are sent together share one. A longer queue has its flush coming.
      if (this.#queue.push({ rest: packed, done }) === 1) queueMicrotask(() => this.flush());
    });
  }

  flush(): void {
    const queue = this.#queue;
    let taken = 0;
    for (
      let first = queue[0];
      first && this.#channel.bufferedBytes < BUFFERED_BYTES_MAX;
      first = queue[taken]
    ) {
      const start = first.rest.subarray(0, PIECE_BYTES);
      const whole = this.#fitting(taken + 1, PIECE_BYTES - start.length);
      // Only a channel that is closing refuses, and its end follows.
      if (!this.#channel.send(whole.length > 0 ? concatBytes(start, ...whole) : start)) break;
      first.rest = first.rest.subarray(PIECE_BYTES);
      if (first.rest.length === 0) taken += 1 + whole.length;
    }
    for (const { done } of queue.splice(0, taken)) done(true);
  }

  end(): void {
    for (const { done } of this.#queue.splice(0)) done(false);
  }

  /** The messages from `index` on that have at most `bytes` together. */
  #fitting(index: number, bytes: number): Bytes[] {
    const found: Bytes[] = [];
    let free = bytes;
    for (let next = this.#queue[index]; next; next = this.#queue[index + found.length]) {
      free -= next.rest.length;
      if (free < 0) break;
      found.push(next.rest);
    }
    return found;
  }
}

export interface Message {
  readonly kind: number;
  readonly content: Bytes;
}

export class Inbox {
  #message: Message | undefined;
  #filled = 0;

  /** Yields the messages that this piece completes. */
  *add(piece: Bytes): Generator<Message | 'broken'> {
    const view = new DataView(piece.buffer, piece.byteOffset, piece.length);
    for (let at = 0; at < piece.length; ) {
      if (this.#message === undefined) {
        if (piece.length - at < HEADER_BYTES) return yield 'broken';
        const length = view.getUint32(at + 1);
        if (length > ROOM_MESSAGE_BYTES_MAX) return yield 'broken';
        this.#message = { kind: view.getUint8(at), content: new Uint8Array(length) };
        this.#filled = 0;
        at += HEADER_BYTES;
      }
      const message = this.#message;
      const part = piece.subarray(at, at + message.content.length - this.#filled);
      message.content.set(part, this.#filled);
      this.#filled += part.length;
      at += part.length;
      if (this.#filled < message.content.length) return;
      this.#message = undefined;
      yield message;
    }
  }
}
