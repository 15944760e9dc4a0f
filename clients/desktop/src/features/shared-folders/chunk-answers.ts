// Answers one device's requests for batches and file content. Batches go first, then the first chunks of files, so that
// small files overtake large files, then further blocks. All data goes out through `send`, and small chunks share a
// frame.

import { type ProgramTopicDeps, Sender, type TransferLimitPort } from '@rockpool/client-core';
import { BLOCK_FRAME_PAYLOAD_BYTES, type Bytes } from '@rockpool/protocol';
import {
  FOLDER_CHUNK,
  FOLDER_PIECE_HEADER_BYTES,
  FOLDER_PIECES_MARK,
  type FolderFrame,
  writeFolderPiece,
} from '@rockpool/protocol/live';
import { TIME_SLICE_MS, WAITING_REQUESTS_MAX } from './limits.ts';

type Asked = Extract<FolderFrame, { type: 'get' }>['parts'][number];
type Connection = Pick<AnswersDeps['files'], 'sendBulk' | 'bulkOpen' | 'bulkBufferedBytes'>;

export interface AnswersDeps {
  readonly files: ReturnType<ProgramTopicDeps['files']>;
  readonly limits: TransferLimitPort | undefined;
  /** The returned bytes need only be valid until the next call. */
  read(folder: Bytes, hash: Bytes, chunk: number): Bytes | undefined;
}

interface Answer {
  readonly request: number;
  readonly content: Bytes;
  readonly offset: number;
}

const NOTHING = new Uint8Array(0);
/** One buffer serves all devices, because a connection copies the bytes that it is given. */
const frame = new Uint8Array(BLOCK_FRAME_PAYLOAD_BYTES);
frame.set(FOLDER_PIECES_MARK);

export class ChunkAnswers {
  readonly #deps: AnswersDeps;
  readonly #batches: Asked[] = [];
  readonly #beginnings: Asked[] = [];
  readonly #further: Asked[] = [];
  /** This is the remainder of an answer that the bandwidth limit has interrupted. */
  #held: Answer | undefined;
  #filled = FOLDER_PIECES_MARK.length;
  #isSending = false;

  constructor(deps: AnswersDeps) {
    this.#deps = deps;
  }

  add(chunks: readonly Asked[]): void {
    const waiting = this.#batches.length + this.#beginnings.length + this.#further.length;
    for (const asked of chunks.slice(0, WAITING_REQUESTS_MAX - waiting)) {
      if (asked[3] === FOLDER_CHUNK.batch) this.#batches.push(asked);
      else (asked[3] > FOLDER_CHUNK.firstBlock ? this.#further : this.#beginnings).push(asked);
    }
    this.send();
  }

  close(): void {
    this.#batches.length = 0;
    this.#beginnings.length = 0;
    this.#further.length = 0;
    this.#held = undefined;
  }

  /** Sends as much as the connection accepts and the limits allow. */
  send(): void {
    if (this.#isSending) return;
    this.#isSending = true;
    const { files } = this.#deps;
    const connections = files.extra?.preferred ?? [files];
    const via = connections.reduce((a, b) => (b.bulkBufferedBytes < a.bulkBufferedBytes ? b : a));
    const endMs = performance.now() + TIME_SLICE_MS;
    const outlet = {
      send: (bytes: Bytes) => via.sendBulk(bytes),
      bufferedBytes: () => via.bulkBufferedBytes,
    };
    const sender = new Sender(outlet, this.#deps.limits);
    while (via.bulkOpen && sender.hasSpace && this.#sendNext(via, sender)) {
      if (performance.now() < endMs) continue;
      setImmediate(() => this.send());
      break;
    }
    this.#flush(via);
    this.#isSending = false;
  }

  /** Sends the next answer. Returns false if nothing more can be sent at the moment. */
  #sendNext(via: Connection, sender: Sender): boolean {
    const batch = this.#batches.shift();
    if (batch !== undefined) return this.#write(via, this.#answerTo(batch)) === undefined;
    const asked =
      this.#held === undefined ? (this.#beginnings.shift() ?? this.#further.shift()) : undefined;
    const answer = asked === undefined ? this.#held : this.#answerTo(asked);
    if (answer === undefined) return false;
    const rest = this.#write(via, answer, sender);
    // The content is copied, because the result of `read` is valid only until the next read.
    this.#held = rest && asked ? { ...rest, content: Buffer.from(rest.content) } : rest;
    return rest === undefined;
  }

  #answerTo([request, ...names]: Asked): Answer {
    return { request, content: this.#deps.read(...names) ?? NOTHING, offset: 0 };
  }

  /**
   * Writes an answer, and returns its remainder if the limits of `sender` interrupt the write. Batches are written
   * without a `sender`, because no limit applies to batches.
   */
  #write(via: Connection, answer: Answer, sender?: Sender): Answer | undefined {
    const { request, content } = answer;
    let { offset } = answer;
    do {
      if (this.#filled + FOLDER_PIECE_HEADER_BYTES >= frame.length) this.#flush(via);
      const freeBytes = frame.length - this.#filled - FOLDER_PIECE_HEADER_BYTES;
      const data = content.subarray(offset, offset + freeBytes);
      if (data.length > 0 && sender?.maySend(data.length) === false) return { ...answer, offset };
      this.#filled = writeFolderPiece(frame, this.#filled, {
        request,
        size: content.length,
        offset,
        data,
      });
      offset += data.length;
    } while (offset < content.length);
    return undefined;
  }

  #flush(via: Connection): void {
    if (this.#filled > FOLDER_PIECES_MARK.length) via.sendBulk(frame.subarray(0, this.#filled));
    this.#filled = FOLDER_PIECES_MARK.length;
  }
}
