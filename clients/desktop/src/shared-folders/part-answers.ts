// Answers the requests of one device, in their order. All content of shared folders leaves through `send`. Small parts
// share a frame.

import type { ProgramTopicHost } from '@rockpool/client-core';
import { BLOCK_FRAME_PAYLOAD_BYTES, type Bytes } from '@rockpool/protocol';
import {
  FOLDER_PIECE_HEADER_BYTES,
  FOLDER_PIECES_MARK,
  type FolderFrame,
  writeFolderPiece,
} from '@rockpool/protocol/live';
import { SENT_BUFFER_HIGH_BYTES, TURN_MS, WAITING_REQUESTS_MAX } from './limits.ts';

type Asked = Extract<FolderFrame, { type: 'get' }>['parts'][number];

export interface AnswersHost {
  readonly files: ReturnType<ProgramTopicHost['files']>;
  /** The result need only be valid until the next call. */
  read(folder: Bytes, hash: Bytes, part: number): Bytes | undefined;
}

const NOTHING = new Uint8Array(0);
/** Shared by all devices: a connection copies what it is given. */
const frame = new Uint8Array(BLOCK_FRAME_PAYLOAD_BYTES);
frame.set(FOLDER_PIECES_MARK);

export class PartAnswers {
  readonly #host: AnswersHost;
  readonly #waiting: Asked[] = [];
  #isSending = false;

  constructor(host: AnswersHost) {
    this.#host = host;
  }

  add(parts: readonly Asked[]): void {
    this.#waiting.push(...parts.slice(0, WAITING_REQUESTS_MAX - this.#waiting.length));
    this.send();
  }

  close(): void {
    this.#waiting.length = 0;
  }

  /** Sends as much as the connection takes. */
  send(): void {
    if (this.#isSending || this.#waiting.length === 0) return;
    this.#isSending = true;
    const { files, read } = this.#host;
    const connections = files.extra?.preferred ?? [files];
    const via = connections.reduce((a, b) => (b.bulkBufferedBytes < a.bulkBufferedBytes ? b : a));
    const endMs = performance.now() + TURN_MS;
    let filled = FOLDER_PIECES_MARK.length;
    const flush = () => {
      if (filled > FOLDER_PIECES_MARK.length) via.sendBulk(frame.subarray(0, filled));
      filled = FOLDER_PIECES_MARK.length;
    };
    while (via.bulkOpen && via.bulkBufferedBytes < SENT_BUFFER_HIGH_BYTES) {
      if (performance.now() > endMs) {
        setImmediate(() => this.send());
        break;
      }
      const asked = this.#waiting.shift();
      if (asked === undefined) break;
      const [request, ...names] = asked;
      const content = read(...names) ?? NOTHING;
      let offset = 0;
      do {
        if (filled + FOLDER_PIECE_HEADER_BYTES >= frame.length) flush();
        const room = frame.length - filled - FOLDER_PIECE_HEADER_BYTES;
        const data = content.subarray(offset, offset + room);
        filled = writeFolderPiece(frame, filled, { request, size: content.length, offset, data });
        offset += data.length;
      } while (offset < content.length);
    }
    flush();
    this.#isSending = false;
  }
}
