// Encodes and reads the frames on the agent's control socket: u32 length of the rest (big-endian) | u8 kind | payload.
// The payload of a message is JSON, and the payload of a slice is part of a file.

import type { Bytes } from '@rockpool/protocol';

/** The limit is enough for a text of 32 KiB in which JSON escapes every character. */
const MESSAGE_BYTES_MAX = 256 * 1024;
export const SLICE_BYTES_MAX = 1024 * 1024;

const HEADER_BYTES = 5;
const MESSAGE = 0;
const SLICE = 1;

export type Frame =
  | { readonly kind: 'message'; readonly value: unknown }
  | { readonly kind: 'slice'; readonly bytes: Bytes };

export function encodeMessage(value: unknown): Bytes {
  return encode(MESSAGE, new TextEncoder().encode(JSON.stringify(value)), MESSAGE_BYTES_MAX);
}

export function encodeSlice(bytes: Bytes): Bytes {
  return encode(SLICE, bytes, SLICE_BYTES_MAX);
}

export class FrameTooLong extends Error {}

function encode(kind: number, payload: Bytes, bytesMax: number): Bytes {
  if (payload.length > bytesMax) throw new FrameTooLong(`a frame has ${payload.length} bytes`);
  const frame = new Uint8Array(HEADER_BYTES + payload.length);
  const view = new DataView(frame.buffer);
  view.setUint32(0, payload.length + 1);
  view.setUint8(4, kind);
  frame.set(payload, HEADER_BYTES);
  return frame;
}

/** Splits the bytes from a socket into frames. After an invalid frame, the reader ignores all further bytes. */
export class FrameReader {
  readonly #header = new Uint8Array(HEADER_BYTES);
  /**
   * This buffer receives the header or the payload that is being read. Each payload gets its own buffer, so that the
   * consumer can free the buffer.
   */
  #part = this.#header;
  #filled = 0;
  #refused = false;

  /** Adds bytes, and returns the frames that those bytes complete. Returns undefined if a frame is invalid. Never throws. */
  push(chunk: Bytes): readonly Frame[] | undefined {
    if (this.#refused) return undefined;
    const frames: Frame[] = [];
    for (let at = 0; ; ) {
      const part = this.#part;
      const added = chunk.subarray(at, at + part.length - this.#filled);
      part.set(added, this.#filled);
      at += added.length;
      this.#filled += added.length;
      if (this.#filled < part.length) return frames;
      this.#filled = 0;
      const kind = this.#header[4];
      if (part === this.#header) {
        const length = new DataView(part.buffer).getUint32(0) - 1;
        const bytesMax =
          kind === MESSAGE ? MESSAGE_BYTES_MAX : kind === SLICE ? SLICE_BYTES_MAX : 0;
        if (length < 0 || length > bytesMax) return this.#refuse();
        this.#part = new Uint8Array(length);
      } else {
        const frame = kind === SLICE ? sliceFrame(part) : readMessage(part);
        if (frame === undefined) return this.#refuse();
        frames.push(frame);
        this.#part = this.#header;
      }
    }
  }

  #refuse(): undefined {
    this.#refused = true;
    return undefined;
  }
}

function sliceFrame(bytes: Bytes): Frame {
  return { kind: 'slice', bytes };
}

function readMessage(payload: Bytes): Frame | undefined {
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(payload);
    return { kind: 'message', value: JSON.parse(text) };
  } catch {
    return undefined;
  }
}
