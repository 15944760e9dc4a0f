// [EXT-5] Encodes and parses the frames in the byte stream of a TLS connection. A frame consists of its kind (u8), its
// length (u24, big-endian) and its content.

import { type Bytes, CHANNEL_FRAME_BYTES_MAX } from '@rockpool/protocol';

export const STREAM_KIND = {
  signature: 0,
  choice: 1,
  ready: 2,
  frame: 3,
  count: 4,
  control: 5,
} as const;
const HEADER_BYTES = 4;

export function streamHeader(kind: number, length: number): Bytes {
  return Uint8Array.of(kind, length >> 16, length >> 8, length);
}

export class StreamReader {
  readonly #onFrame: (kind: number, content: Bytes) => void;
  readonly #buffer = new Uint8Array(HEADER_BYTES + CHANNEL_FRAME_BYTES_MAX);
  #filled = 0;
  /** The buffer offset at which the header ends or, once the header is read, at which the frame ends. */
  #end = HEADER_BYTES;

  /** `onFrame` must copy `content` to keep it, because the buffer is reused. */
  constructor(onFrame: (kind: number, content: Bytes) => void) {
    this.#onFrame = onFrame;
  }

  /** Returns the kind of the frame that has only partly arrived, if there is such a frame. */
  get partialKind(): number | undefined {
    return this.#filled > 0 ? this.#buffer[0] : undefined;
  }

  /**
   * Parses a chunk of the stream. Returns false if a frame is empty or too long, after which the stream cannot be read
   * further.
   */
  add(chunk: Bytes): boolean {
    const buffer = this.#buffer;
    for (let at = 0; at < chunk.length; ) {
      const count = Math.min(this.#end - this.#filled, chunk.length - at);
      buffer.set(count === chunk.length ? chunk : chunk.subarray(at, at + count), this.#filled);
      at += count;
      this.#filled += count;
      if (this.#filled < this.#end) break;
      if (this.#end === HEADER_BYTES) {
        const length = ((buffer[1] ?? 0) << 16) | ((buffer[2] ?? 0) << 8) | (buffer[3] ?? 0);
        if (length === 0 || length > CHANNEL_FRAME_BYTES_MAX) return false;
        this.#end += length;
      } else {
        const content = buffer.subarray(HEADER_BYTES, this.#end);
        this.#filled = 0;
        this.#end = HEADER_BYTES;
        this.#onFrame(buffer[0] ?? 0, content);
      }
    }
    return true;
  }
}
