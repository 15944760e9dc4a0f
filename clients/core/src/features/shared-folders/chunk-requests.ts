// Requests batches and file content from one device. Every shared-folder request is sent through `#sendWaiting`.

import { type Bytes, equalBytes } from '@rockpool/protocol';
import { FOLDER_CHUNK, type FolderFrame, type FolderPiece } from '@rockpool/protocol/live';
import type { Clock, TransferLimitPort } from '../../base/ports.ts';
import { bytesOf } from './file-chunks.ts';
import {
  DIRECT_FROM_BYTES,
  IN_FLIGHT_BYTES_MAX,
  IN_FLIGHT_REQUESTS_MAX,
  SILENCE_MS,
} from './limits.ts';

interface Request {
  readonly names: readonly [folder: Bytes, hash: Bytes, part: number];
  readonly bytesMax: number;
  resolve(content: Bytes | undefined): void;
}

interface Open extends Request {
  content?: Bytes;
  receivedBytes: number;
}

/** A lane has a queue of unsent requests, and counts the bytes of its requests in flight. */
interface Lane {
  readonly waiting: Request[];
  openBytes: number;
}

export interface RequestsDeps {
  readonly after: Clock['after'];
  send(frame: FolderFrame): void;
  openDirect(): void;
  readonly limits: TransferLimitPort | undefined;
}

export class ChunkRequests {
  readonly #deps: RequestsDeps;
  /** This lane carries batches and the beginnings of files, so that they do not wait behind the later blocks of large files. */
  readonly #priorityLane: Lane = { waiting: [], openBytes: 0 };
  readonly #bulkLane: Lane = { waiting: [], openBytes: 0 };
  readonly #inFlight = new Map<number, Open>();
  #next = 0;
  #isSendDue = false;
  #isClosed = false;
  #cancelSilence: (() => void) | undefined;

  constructor(deps: RequestsDeps) {
    this.#deps = deps;
  }

  /**
   * Resolves with an empty array if the device lacks the chunk, and with undefined if the device sends more than
   * `bytesMax` or does not answer.
   */
  get(folder: Bytes, hash: string, chunk: number, bytesMax: number): Promise<Bytes | undefined> {
    if (this.#isClosed) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const request: Request = { names: [folder, bytesOf(hash), chunk], bytesMax, resolve };
      // Batches of changes go first, because they say which files exist.
      if (chunk === FOLDER_CHUNK.batch) this.#priorityLane.waiting.unshift(request);
      else this.#laneOf(request).waiting.push(request);
      this.sendSoon();
    });
  }

  onPiece({ request, size, offset, data }: FolderPiece): void {
    const open = this.#inFlight.get(request);
    if (open === undefined) return;
    this.#restartTimeout();
    if (data.length === 0 || size > open.bytesMax || size !== (open.content?.length ?? size)) {
      this.#end(request, open, data.length === 0 ? new Uint8Array() : undefined);
      return;
    }
    open.content ??= new Uint8Array(size);
    open.content.set(data, offset);
    open.receivedBytes += data.length;
    if (open.receivedBytes >= size) this.#end(request, open, open.content);
  }

  /** Sends all requests in flight again. Called when their responses may have been lost with a closed connection. */
  askAgain(): void {
    for (const open of [...this.#inFlight.values()].reverse())
      this.#laneOf(open).waiting.unshift(open);
    this.#inFlight.clear();
    this.#priorityLane.openBytes = 0;
    this.#bulkLane.openBytes = 0;
    this.sendSoon();
  }

  /** Fails the requests for `folder`, or all requests if `folder` is omitted. */
  failAll(folder?: Bytes): void {
    const isMeant = ({ names }: Request) => folder === undefined || equalBytes(names[0], folder);
    for (const request of [
      ...this.#priorityLane.waiting.splice(0),
      ...this.#bulkLane.waiting.splice(0),
    ]) {
      if (isMeant(request)) request.resolve(undefined);
      else this.#laneOf(request).waiting.push(request);
    }
    for (const [number, open] of this.#inFlight)
      if (isMeant(open)) this.#end(number, open, undefined);
  }

  close(): void {
    this.#isClosed = true;
    this.failAll();
  }

  #laneOf({ names: [, , chunk] }: Request): Lane {
    return chunk > FOLDER_CHUNK.firstBlock ? this.#bulkLane : this.#priorityLane;
  }

  #end(number: number, open: Open, content: Bytes | undefined): void {
    this.#inFlight.delete(number);
    this.#laneOf(open).openBytes -= open.bytesMax;
    open.resolve(content);
    this.sendSoon();
  }

  /** Restarts the timeout after which all requests fail if the other device sends nothing. */
  #restartTimeout(): void {
    this.#cancelSilence?.();
    this.#cancelSilence =
      this.#inFlight.size === 0 ? undefined : this.#deps.after(SILENCE_MS, () => this.#onSilence());
  }

  #onSilence(): void {
    this.#cancelSilence = undefined;
    this.failAll();
  }

  sendSoon(): void {
    if (this.#isSendDue) return;
    this.#isSendDue = true;
    this.#deps.after(0, () => {
      this.#isSendDue = false;
      this.#sendWaiting();
      if (this.#inFlight.size === 0 || this.#cancelSilence === undefined) this.#restartTimeout();
    });
  }

  #sendWaiting(): void {
    const chunks = [
      ...this.#takeRequests(this.#priorityLane),
      ...this.#takeRequests(this.#bulkLane),
    ];
    if (chunks.length === 0) return;
    const openBytes = this.#priorityLane.openBytes + this.#bulkLane.openBytes;
    if (openBytes >= DIRECT_FROM_BYTES) this.#deps.openDirect();
    this.#deps.send({ type: 'get', parts: chunks });
  }

  #takeRequests(lane: Lane) {
    // Wait until the bytes in flight drop to half of IN_FLIGHT_BYTES_MAX, so that many requests share one frame. A frame per
    // request would cost more than the block itself.
    if (lane.openBytes > IN_FLIGHT_BYTES_MAX / 2) return [];
    const chunks: (readonly [number, Bytes, Bytes, number])[] = [];
    while (this.#inFlight.size < IN_FLIGHT_REQUESTS_MAX && lane.openBytes < IN_FLIGHT_BYTES_MAX) {
      const [request] = lane.waiting;
      if (request === undefined) break;
      const { names, bytesMax, resolve } = request;
      if (names[2] !== FOLDER_CHUNK.batch && this.#deps.limits?.consume('down', bytesMax) === false)
        break;
      lane.waiting.shift();
      this.#next = (this.#next + 1) % 2 ** 32;
      this.#inFlight.set(this.#next, { names, bytesMax, resolve, receivedBytes: 0 });
      lane.openBytes += bytesMax;
      chunks.push([this.#next, ...names]);
    }
    return chunks;
  }
}
