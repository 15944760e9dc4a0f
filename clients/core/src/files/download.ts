// Downloads one file from all devices that have blocks of it. Each block is verified against the signed root
// hash before it is written, and a source that sends invalid blocks is dropped.

import {
  BLOCK_BYTES,
  type BlockFrame,
  type Bytes,
  blockLength,
  type ErrorCode,
} from '@rockpool/protocol';
import {
  BLOCKS_PENDING_MAX,
  REQUESTS_PER_SOURCE_MAX,
  REQUESTS_PER_SOURCE_MIN,
  SOURCE_SILENCE_MS,
  SOURCE_STRIKES_MAX,
} from '../limits.ts';
import type { Peer } from '../mesh/peer.ts';
import type { Platform } from '../ports.ts';
import { Bitfield } from './bitfield.ts';
import { hasMissingBlock, type PickState, pickBlock, pickEndgame } from './pick-block.ts';
import { Speed } from './speed.ts';

/** Space before each block for the prefix byte of a leaf, so that hashing needs no copy. */
const LEAF_PREFIX_BYTES = 1;

export interface BlockRequest {
  readonly download: Download;
  readonly source: Source;
  readonly block: number;
  readonly length: number;
  /** The prefix byte and the block; allocated with the first frame. */
  buffer: Bytes | undefined;
  received: number;
  proof: readonly Bytes[] | undefined;
}

export interface Source {
  readonly peer: Peer;
  readonly has: Bitfield;
  /** Transfer numbers of open requests by block. */
  readonly outstanding: Map<number, number>;
  readonly refused: Set<number>;
  window: number;
  strikes: number;
  lastActiveMs: number;
}

/** A file, a draft, or a sample of a file. */
export interface DownloadTarget {
  /** What requests name. */
  readonly root: Bytes;
  readonly size: number;
  readonly blocks: number;
  readonly held: Bitfield;
  verifyLeaf(block: number, leaf: Bytes, proof: readonly Bytes[]): Promise<boolean>;
  write(block: number, data: Bytes): Promise<void>;
}

export interface DownloadHost {
  readonly platform: Platform;
  /**
   * Sends the request to the peer. Returns the transfer number, or undefined if the peer cannot be asked now.
   */
  request(peer: Peer, request: BlockRequest): number | undefined;
  cancel(peer: Peer, transfer: number): void;
  /** Blocks to request before all others. */
  urgentBlocks?(): Iterable<number>;
  /** If false, only the urgent blocks are requested. */
  wantsAll?(): boolean;
  onBlock?(from: Peer, bytes: number): void;
  onComplete?(): void;
  onFailed?(download: Download): void;
}

export class Download {
  readonly file: DownloadTarget;
  readonly speed: Speed;
  failure: ErrorCode | 'STORE_FULL' | 'DEVICE_FAILED' | undefined;
  readonly #host: DownloadHost;
  readonly #sources = new Map<Peer, Source>();
  /** Number of open requests per block. */
  readonly #inFlight = new Map<number, number>();
  /** The block at which searches start. */
  #searchStart: number;
  /** Buffers of written blocks, for reuse: allocating one per block burdens the garbage collector. */
  readonly #freeBuffers: Bytes[] = [];
  /** Received blocks that are not yet verified and written. */
  readonly #pending = new Map<number, Promise<void>>();
  #requestCount = 0;
  #isStopped = false;

  constructor(file: DownloadTarget, start: number, host: DownloadHost) {
    this.file = file;
    this.#host = host;
    this.speed = new Speed(host.platform.clock.nowMs());
    this.#searchStart = file.blocks === 0 ? 0 : start % file.blocks;
  }

  get receiving(): boolean {
    return this.#requestCount > 0 || this.#pending.size > 0;
  }

  get wantsAll(): boolean {
    return this.#host.wantsAll?.() ?? true;
  }

  /** Resolves when the blocks that have arrived so far are written or given up. */
  written(): Promise<unknown> {
    return Promise.all(this.#pending.values());
  }

  /** Whether a connected source may still be asked. */
  get hasUsableSource(): boolean {
    if (this.failure !== undefined) return false;
    for (const { strikes } of this.#sources.values()) if (strikes < SOURCE_STRIKES_MAX) return true;
    return false;
  }

  /** Nothing is requested, although a connected source offers missing blocks: other downloads go first. */
  get isQueued(): boolean {
    if (this.receiving || this.failure !== undefined || !this.wantsAll) return false;
    for (const { has, strikes, refused } of this.#sources.values()) {
      const isUsable = strikes < SOURCE_STRIKES_MAX && refused.size === 0;
      if (isUsable && hasMissingBlock(this.file.held, has)) return true;
    }
    return false;
  }

  get hasSources(): boolean {
    return this.#sources.size > 0;
  }

  hasUsableSourceOn(peer: Peer): boolean {
    return (this.#sources.get(peer)?.strikes ?? SOURCE_STRIKES_MAX) < SOURCE_STRIKES_MAX;
  }

  /** Records which blocks a peer has. */
  addBlocksOf(peer: Peer, all: boolean, from: number, bits: Bytes): void {
    let source = this.#sources.get(peer);
    if (source === undefined) {
      source = {
        peer,
        has: new Bitfield(this.file.blocks),
        outstanding: new Map(),
        refused: new Set(),
        window: REQUESTS_PER_SOURCE_MIN,
        strikes: 0,
        lastActiveMs: this.#now(),
      };
      this.#sources.set(peer, source);
    }
    if (all) source.has.fill();
    else source.has.merge(from, bits);
    source.refused.clear();
  }

  /** Stops requests and further writes for good. */
  stop(): void {
    this.#isStopped = true;
    for (const source of this.#sources.values()) this.#cancelRequests(source);
  }

  /** False if the peer was no source of this file. */
  removePeer(peer: Peer): boolean {
    const source = this.#sources.get(peer);
    if (source === undefined) return false;
    this.#sources.delete(peer);
    this.#cancelRequests(source);
    return true;
  }

  /** Requests as many blocks from each source as its window allows. */
  pump(): void {
    if (this.#isStopped || this.failure !== undefined) return;
    for (const source of this.#sources.values()) {
      if (source.strikes >= SOURCE_STRIKES_MAX || !source.peer.bulkOpen) continue;
      while (
        source.outstanding.size < source.window &&
        this.#requestCount + this.#pending.size < BLOCKS_PENDING_MAX
      ) {
        if (!this.#requestBlock(source)) break;
      }
    }
  }

  #requestBlock(source: Source): boolean {
    const block = this.#nextBlock(source);
    if (block === undefined) return false;
    const request: BlockRequest = {
      download: this,
      source,
      block,
      length: blockLength(this.file.size, block),
      buffer: undefined,
      received: 0,
      proof: undefined,
    };
    const transfer = this.#host.request(source.peer, request);
    if (transfer === undefined) return false;
    if (source.outstanding.size === 0) source.lastActiveMs = this.#now();
    source.outstanding.set(block, transfer);
    this.#requestCount++;
    this.#inFlight.set(block, (this.#inFlight.get(block) ?? 0) + 1);
    return true;
  }

  #nextBlock({ has, outstanding, refused }: Source): number | undefined {
    const asked = (block: number) =>
      outstanding.has(block) || refused.has(block) || this.#pending.has(block);
    for (const block of this.#host.urgentBlocks?.() ?? []) {
      if (this.file.held.has(block) || this.#inFlight.has(block)) continue;
      if (asked(block) || !has.has(block)) continue;
      // A player will read on from here.
      this.#searchStart = block;
      return block;
    }
    if (!this.wantsAll) return undefined;
    const pick = this.#pickState();
    return pickBlock(pick, has, asked) ?? pickEndgame(pick, has, asked);
  }

  #pickState(): PickState {
    const { held, blocks } = this.file;
    // Advance past stored blocks once, not in each search.
    while (!held.full && held.has(this.#searchStart))
      this.#searchStart = (this.#searchStart + 1) % blocks;
    const sources = [...this.#sources.values()];
    return {
      held,
      inFlight: this.#inFlight,
      sourcesOf: (block) => {
        let count = 0;
        for (const { has } of sources) if (has.has(block)) count++;
        return count;
      },
      fullSources: sources.filter(({ has }) => has.full).length,
      start: this.#searchStart,
    };
  }

  /** False if the frame is not the next part of its block. */
  addFrame(request: BlockRequest, { offset, payload }: BlockFrame): boolean {
    if (offset !== request.received || offset + payload.length > request.length) return false;
    request.buffer ??= this.#buffer(request.length);
    request.buffer.set(payload, LEAF_PREFIX_BYTES + offset);
    request.received += payload.length;
    request.source.lastActiveMs = this.#now();
    this.speed.add(payload.length);
    return true;
  }

  #buffer(length: number): Bytes {
    const spare = length === BLOCK_BYTES ? this.#freeBuffers.pop() : undefined;
    return spare ?? new Uint8Array(LEAF_PREFIX_BYTES + length);
  }

  isWhole({ length, received, proof }: BlockRequest): boolean {
    return proof !== undefined && received === length;
  }

  /** The block and its proof are complete, and the request is closed. */
  finish(request: BlockRequest): void {
    this.#release(request);
    const { source, block } = request;
    source.window = Math.min(REQUESTS_PER_SOURCE_MAX, source.window + 1);
    // Of two copies of a block, the first counts. If it is invalid, the block is requested again.
    if (!this.#pending.has(block) && !this.#isStopped) {
      const storing = this.#verifyAndStore(request).finally(() => {
        this.#pending.delete(block);
        this.pump();
      });
      this.#pending.set(block, storing);
    }
    this.pump();
  }

  /** The source refused to send this block. */
  onRefused(request: BlockRequest): void {
    this.#release(request);
    request.source.refused.add(request.block);
    this.pump();
  }

  /** [CLI-4] A source is dropped after SOURCE_STRIKES_MAX invalid blocks or silences. */
  strike(source: Source): void {
    source.strikes++;
    source.window = 1;
    if (source.strikes >= SOURCE_STRIKES_MAX) this.#cancelRequests(source);
    this.pump();
  }

  /** Cancels the requests to silent sources, so that others are asked. */
  checkSilence(): void {
    const now = this.#now();
    for (const source of this.#sources.values()) {
      if (source.outstanding.size === 0 || now - source.lastActiveMs < SOURCE_SILENCE_MS) continue;
      this.#cancelRequests(source);
      source.lastActiveMs = now;
      this.strike(source);
    }
  }

  release(request: BlockRequest): void {
    this.#release(request);
  }

  async #verifyAndStore({ block, length, buffer, proof, source }: BlockRequest): Promise<void> {
    const { file } = this;
    if (buffer === undefined || file.held.has(block)) return;
    const input = buffer.subarray(0, LEAF_PREFIX_BYTES + length);
    try {
      const leaf = await this.#host.platform.crypto.sha256(input);
      if (!(await file.verifyLeaf(block, leaf, proof ?? []))) {
        this.strike(source);
        return;
      }
      if (this.#isStopped || file.held.has(block)) return;
      const data = input.subarray(LEAF_PREFIX_BYTES);
      await file.write(block, data);
      if (length === BLOCK_BYTES) this.#freeBuffers.push(buffer);
    } catch (cause) {
      const full = cause instanceof Error && cause.name === 'QuotaExceededError';
      this.failure = full ? 'STORE_FULL' : 'DEVICE_FAILED';
      this.#host.onFailed?.(this);
      return;
    }
    if (!file.held.set(block)) return;
    this.#cancelDuplicates(block);
    this.#host.onBlock?.(source.peer, length);
    if (file.held.full && !this.#isStopped) {
      this.#isStopped = true;
      this.#host.onComplete?.();
    }
  }

  #cancelDuplicates(block: number): void {
    for (const source of this.#sources.values()) {
      const transfer = source.outstanding.get(block);
      if (transfer === undefined) continue;
      this.#removeRequest(source, block);
      this.#host.cancel(source.peer, transfer);
    }
  }

  #cancelRequests(source: Source): void {
    for (const [block, transfer] of [...source.outstanding]) {
      this.#removeRequest(source, block);
      this.#host.cancel(source.peer, transfer);
    }
  }

  #release({ source, block }: BlockRequest): void {
    if (source.outstanding.has(block)) this.#removeRequest(source, block);
  }

  #removeRequest(source: Source, block: number): void {
    source.outstanding.delete(block);
    this.#requestCount--;
    const copies = (this.#inFlight.get(block) ?? 1) - 1;
    if (copies === 0) this.#inFlight.delete(block);
    else this.#inFlight.set(block, copies);
  }

  #now(): number {
    return this.#host.platform.clock.nowMs();
  }
}
