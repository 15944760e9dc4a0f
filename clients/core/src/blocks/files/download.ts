// Downloads one file from all devices that have blocks of it. Each block is verified against the signed root
// hash before it is written, and a source that sends invalid blocks is dropped.

import {
  BLOCK_BYTES,
  type BlockFrame,
  type Bytes,
  blockLength,
  type ErrorCode,
} from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { failureOf, type StoreFailure } from '../../base/store/store-failure.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import { BLOCKS_PENDING_MAX, SLOW_PEERS_MS } from '../limits.ts';
import type { Bitfield } from './bitfield.ts';
import type { DownloadTarget } from './download-target.ts';
import { hasMissingBlock, type PickState, pickBlock, pickEndgame } from './pick-block.ts';
import { BlockSource } from './source.ts';
import { Speed } from './speed.ts';

/** Each buffer has space before the block for the prefix byte of a Merkle leaf, so that hashing needs no copy. */
const LEAF_PREFIX_BYTES = 1;

export interface BlockRequest {
  readonly download: Download;
  readonly source: BlockSource;
  readonly block: number;
  readonly length: number;
  /** If true, the source may suggest another block instead. */
  readonly isAnyWelcome: boolean;
  readonly askedMs: number;
  /** The buffer contains the prefix byte and the block, and is allocated when the first frame arrives. */
  buffer: Bytes | undefined;
  received: number;
  proof: readonly Bytes[] | undefined;
}

type BlockContent = Pick<BlockRequest, 'source' | 'block' | 'length' | 'buffer' | 'proof'>;
type Origin = 'source' | 'copy';

export interface DownloadDeps {
  readonly platform: Platform;
  /**
   * Sends the request to the peer. Returns the transfer number, or undefined if the peer cannot be asked now.
   */
  request(peer: Peer, request: BlockRequest): number | undefined;
  cancel(peer: Peer, transfer: number): void;
  /** Returns the blocks to request before all others. */
  urgentBlocks?(): Iterable<number>;
  /** If the result is false, only the urgent blocks are requested. */
  wantsAll?(): boolean;
  /** Returns whether more than one device is connected, so that receivers could get blocks from each other. */
  hasOthers?(): boolean;
  /** Is called for each stored block. `bytes` is 0 if the block was copied from another local file. */
  onBlock?(from: Peer, bytes: number): void;
  onComplete?(): void;
  onFailed?(download: Download, cause: unknown): void;
}

export class Download {
  readonly file: DownloadTarget;
  readonly speed: Speed;
  failure: ErrorCode | StoreFailure | undefined;
  /**
   * While blocks are being copied from other local files, this marks the blocks that are stored or may yet be copied.
   * Such a block is requested only if a reader, such as a media player, is waiting for it.
   */
  notToRequest: Bitfield | undefined;
  /** This is the sequence number of the download's newest request, counted across all downloads. */
  lastRequest = 0;
  readonly #deps: DownloadDeps;
  readonly #sources = new Map<Peer, BlockSource>();
  /** Maps each block to its number of open requests. */
  readonly #inFlight = new Map<number, number>();
  /** The search for the next block to request starts at this block. */
  #searchStart: number;
  /** The buffers of written blocks are reused, because allocating one buffer per block burdens the garbage collector. */
  readonly #freeBuffers: Bytes[] = [];
  /** These blocks have been received but are not yet verified and written. */
  readonly #blocksBeingStored = new Map<number, Promise<void>>();
  #openRequestCount = 0;
  #isStopped = false;

  constructor(file: DownloadTarget, start: number, deps: DownloadDeps) {
    this.file = file;
    this.#deps = deps;
    this.speed = new Speed(deps.platform.clock.nowMs());
    this.#searchStart = file.blocks === 0 ? 0 : start % file.blocks;
  }

  get receiving(): boolean {
    return (
      this.#openRequestCount > 0 ||
      this.#blocksBeingStored.size > 0 ||
      this.notToRequest !== undefined
    );
  }

  get isOver(): boolean {
    return this.#isStopped || this.failure !== undefined;
  }

  get wantsAll(): boolean {
    return this.#deps.wantsAll?.() ?? true;
  }

  /** Resolves when the blocks that have arrived so far are written or discarded. */
  written(): Promise<unknown> {
    return Promise.all(this.#blocksBeingStored.values());
  }

  /** Returns whether any connected source may still be asked. */
  get hasUsableSource(): boolean {
    if (this.failure !== undefined) return false;
    for (const { isUsable } of this.#sources.values()) if (isUsable) return true;
    return false;
  }

  /** Returns whether nothing is requested although a connected source offers missing blocks, because other downloads go first. */
  get isQueued(): boolean {
    if (this.receiving || this.failure !== undefined || !this.wantsAll) return false;
    for (const { has, isUsable, refused } of this.#sources.values()) {
      if (isUsable && refused.size === 0 && hasMissingBlock(this.file.stored, has)) return true;
    }
    return false;
  }

  get hasSources(): boolean {
    return this.#sources.size > 0;
  }

  hasUsableSourceOn(peer: Peer): boolean {
    return this.#sources.get(peer)?.isUsable === true;
  }

  /**
   * Yields blocks to fetch from a server while peers are sending the file too, unless the peers will soon finish. The
   * order is the reverse of the order in which peers are asked, so neither route waits for the other, and only the
   * blocks where the two meet are fetched twice.
   */
  *blocksToShare(): Iterable<number> {
    const { blocks, stored } = this.file;
    const secondsLeft = this.speed.secondsLeft((blocks - stored.count) * BLOCK_BYTES) ?? Infinity;
    if (!this.wantsAll || this.notToRequest !== undefined || secondsLeft * 1000 <= SLOW_PEERS_MS)
      return;
    for (let step = blocks - 1; step >= 0; step--) {
      const block = (this.#searchStart + step) % blocks;
      if (!stored.has(block) && !this.#blocksBeingStored.has(block)) yield block;
    }
  }

  /** Records which blocks a peer has. */
  addBlocksOf(peer: Peer, all: boolean, from: number, bits: Bytes): void {
    let source = this.#sources.get(peer);
    if (source === undefined) {
      source = new BlockSource(peer, this.file.blocks);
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

  /** Returns false if the peer was not a source of this file. */
  removePeer(peer: Peer): boolean {
    const source = this.#sources.get(peer);
    if (source === undefined) return false;
    this.#sources.delete(peer);
    this.#cancelRequests(source);
    return true;
  }

  /** Requests as many blocks from each source as its window allows, from the fastest first. */
  pump(): void {
    if (this.isOver) return;
    const best = (a: BlockSource, b: BlockSource) =>
      b.window - a.window || b.credibility - a.credibility;
    for (const source of [...this.#sources.values()].sort(best)) {
      if (!source.isUsable || !source.peer.bulkOpen) continue;
      while (
        source.outstanding.size < source.window &&
        this.#openRequestCount + this.#blocksBeingStored.size < BLOCKS_PENDING_MAX
      ) {
        if (!this.#requestNext(source)) break;
      }
    }
  }

  #requestNext(source: BlockSource): boolean {
    for (const block of this.#deps.urgentBlocks?.() ?? []) {
      if (!this.#isNeededFrom(source, block)) continue;
      // A media player will go on reading from this block.
      this.#searchStart = block;
      return this.#request(source, block);
    }
    if (!this.wantsAll || this.notToRequest?.full === true) return false;
    const asked = (block: number) => this.#isAsked(source, block) || this.file.stored.has(block);
    const pick = this.#pickState();
    const block = pickBlock(pick, source.has, asked);
    if (block !== undefined) {
      return this.#request(source, block, source.has.full && this.#deps.hasOthers?.() === true);
    }
    // A block is requested from a second source only when every missing block has been requested. Before that, the
    // duplicate would waste that source's upload bandwidth.
    const { stored, blocks } = this.file;
    if (stored.count + this.#blocksBeingStored.size + this.#inFlight.size < blocks) return false;
    const again = pickEndgame(pick, source.has, asked);
    return again !== undefined && this.#request(source, again);
  }

  #isAsked({ outstanding, refused }: BlockSource, block: number): boolean {
    return outstanding.has(block) || refused.has(block) || this.#blocksBeingStored.has(block);
  }

  #isNeededFrom(source: BlockSource, block: number): boolean {
    if (this.file.stored.has(block) || this.#inFlight.has(block)) return false;
    return source.has.has(block) && !this.#isAsked(source, block);
  }

  #request(source: BlockSource, block: number, isAnyWelcome = false): boolean {
    const request: BlockRequest = {
      download: this,
      source,
      block,
      length: blockLength(this.file.size, block),
      isAnyWelcome,
      askedMs: this.#now(),
      buffer: undefined,
      received: 0,
      proof: undefined,
    };
    const transfer = this.#deps.request(source.peer, request);
    if (transfer === undefined) return false;
    if (source.outstanding.size === 0) source.lastActiveMs = this.#now();
    source.outstanding.set(block, transfer);
    this.#openRequestCount++;
    this.#inFlight.set(block, (this.#inFlight.get(block) ?? 0) + 1);
    return true;
  }

  #pickState(): PickState {
    const { blocks } = this.file;
    const stored = this.notToRequest ?? this.file.stored;
    // The start is moved past stored blocks once, so that later searches need not skip them again.
    while (!stored.full && stored.has(this.#searchStart))
      this.#searchStart = (this.#searchStart + 1) % blocks;
    const sources = [...this.#sources.values()];
    return {
      stored,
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

  /** Returns false if the frame is not the next piece of its block. */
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

  /** Closes a request whose block and proof have arrived completely. */
  finish(request: BlockRequest): void {
    this.release(request);
    const { source, block } = request;
    source.onBlock(this.#now() - request.askedMs);
    // If a block arrives twice, only the first copy is used. If that copy is invalid, the block is requested again.
    if (!this.#blocksBeingStored.has(block) && !this.#isStopped)
      void this.#store(request, 'source');
    this.pump();
  }

  /** Stores a block that was read from another file, if it is valid. `source` has sent the proof. */
  async addCopy(
    source: BlockSource,
    block: number,
    data: Bytes,
    proof: readonly Bytes[],
  ): Promise<void> {
    const length = blockLength(this.file.size, block);
    if (this.isOver || this.#blocksBeingStored.has(block) || data.length !== length) return;
    const buffer = this.#buffer(length);
    buffer.set(data, LEAF_PREFIX_BYTES);
    this.speed.add(length);
    await this.#store({ source, block, length, buffer, proof }, 'copy');
  }

  #store(content: BlockContent, origin: Origin): Promise<void> {
    const storing = this.#verifyAndStore(content, origin).finally(() => {
      this.#blocksBeingStored.delete(content.block);
      this.pump();
    });
    this.#blocksBeingStored.set(content.block, storing);
    return storing;
  }

  /** Handles a source's refusal to send a block. [FILE-14] `instead` is another block that the source would rather send. */
  onRefused(request: BlockRequest, instead: number | undefined): void {
    const { source, block, isAnyWelcome } = request;
    this.release(request);
    if (instead === undefined || !isAnyWelcome) source.refused.add(block);
    else if (this.#isNeededFrom(source, instead) && this.notToRequest?.has(instead) !== true) {
      this.#searchStart = instead;
      this.#request(source, instead);
    } else if (this.#isNeededFrom(source, block)) this.#request(source, block);
    this.pump();
  }

  /** Penalises a source that has sent an invalid block or has stopped responding. */
  strike(source: BlockSource, reason: 'invalid' | 'silent' = 'invalid'): void {
    source.strike(reason);
    if (!source.isUsable) this.#cancelRequests(source);
    this.pump();
  }

  /** Cancels the requests to sources that have stopped responding, so that other sources are asked for the blocks. */
  checkSilence(): void {
    const now = this.#now();
    for (const source of this.#sources.values()) {
      if (!source.isSilent(now)) continue;
      this.#cancelRequests(source);
      source.lastActiveMs = now;
      this.strike(source, 'silent');
    }
  }

  async #verifyAndStore(content: BlockContent, origin: Origin): Promise<void> {
    const { block, length, buffer, proof, source } = content;
    const { file } = this;
    if (buffer === undefined || file.stored.has(block)) return;
    const input = buffer.subarray(0, LEAF_PREFIX_BYTES + length);
    try {
      const leaf = await this.#deps.platform.crypto.sha256(input);
      if (!(await file.verifyLeaf(block, leaf, proof ?? []))) {
        if (origin === 'source') this.strike(source);
        return;
      }
      if (origin === 'source') source.peer.score?.onBlock?.();
      if (this.#isStopped || file.stored.has(block)) return;
      const data = input.subarray(LEAF_PREFIX_BYTES);
      await file.write(block, data);
      if (length === BLOCK_BYTES) this.#freeBuffers.push(buffer);
    } catch (cause) {
      this.failure = failureOf(cause);
      this.#deps.onFailed?.(this, cause);
      return;
    }
    if (!file.stored.set(block)) return;
    this.notToRequest?.set(block);
    this.cancelDuplicates(block);
    this.#deps.onBlock?.(source.peer, origin === 'source' ? length : 0);
    // Completion is reported even if the download was stopped during the write. Otherwise the complete file would never
    // be saved.
    if (file.stored.full) {
      this.#isStopped = true;
      this.#deps.onComplete?.();
    }
  }

  cancelDuplicates(block: number): void {
    for (const source of this.#sources.values()) {
      const transfer = source.outstanding.get(block);
      if (transfer === undefined) continue;
      this.#removeRequest(source, block);
      this.#deps.cancel(source.peer, transfer);
    }
  }

  #cancelRequests(source: BlockSource): void {
    for (const [block, transfer] of [...source.outstanding]) {
      this.#removeRequest(source, block);
      this.#deps.cancel(source.peer, transfer);
    }
  }

  release({ source, block }: BlockRequest): void {
    if (source.outstanding.has(block)) this.#removeRequest(source, block);
  }

  #removeRequest(source: BlockSource, block: number): void {
    source.outstanding.delete(block);
    this.#openRequestCount--;
    const copies = (this.#inFlight.get(block) ?? 1) - 1;
    if (copies === 0) this.#inFlight.delete(block);
    else this.#inFlight.set(block, copies);
  }

  #now(): number {
    return this.#deps.platform.clock.nowMs();
  }
}
