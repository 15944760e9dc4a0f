// Tracks the open block requests to one device, on all connections to that device. The reply to a request is a proof
// and the block's content.

import { type Bytes, blockLength, type ChannelFrame, decodeBlockFrame } from '@rockpool/protocol';
import type { TransferLimitPort } from '../../base/ports.ts';
import type { FileConnection, Peer } from '../../net/mesh/peer.ts';
import { EXTRA_CONNECTION_BLOCKS_MIN, REQUESTS_PER_PEER_MAX } from '../limits.ts';
import type { BlockRequest } from './download.ts';

export class BlockRequests {
  readonly #peer: Peer;
  readonly #onEnded: () => void;
  readonly #open = new Map<
    number,
    { readonly request: BlockRequest; readonly via: FileConnection }
  >();
  readonly #limits: TransferLimitPort | undefined;
  #next = 0;

  /** `onEnded` is called when the device can be asked for another block. */
  constructor(peer: Peer, onEnded: () => void, limits?: TransferLimitPort) {
    this.#limits = limits;
    this.#peer = peer;
    this.#onEnded = onEnded;
  }

  /** Returns the transfer number, or undefined if the device cannot be asked at the moment. */
  send(request: BlockRequest): number | undefined {
    if (this.#open.size >= REQUESTS_PER_PEER_MAX) return undefined;
    const transfer = this.#next;
    const { root, blocks, stored, size } = request.download.file;
    const { block, isAnyWelcome } = request;
    if (this.#limits?.consume('down', blockLength(size, block)) === false) return undefined;
    const via = this.#leastBusy();
    const any = isAnyWelcome ? { any: 1 as const } : {};
    if (!via.send({ type: 'request', transfer, root, block, ...any })) return undefined;
    this.#next = (this.#next + 1) % 2 ** 32;
    this.#open.set(transfer, { request, via });
    const expected = Math.max(this.#open.size, blocks - stored.count);
    if (via === this.#peer && expected >= EXTRA_CONNECTION_BLOCKS_MIN) this.#peer.extra?.open();
    return transfer;
  }

  cancel(transfer: number): void {
    const via = this.#open.get(transfer)?.via;
    this.#open.delete(transfer);
    via?.send({ type: 'cancel', transfer });
  }

  /** A `proof` frame without `hashes` means that the device refuses to send the block. */
  onProof({ transfer, hashes, instead }: Extract<ChannelFrame, { type: 'proof' }>): void {
    const request = this.#open.get(transfer)?.request;
    if (request === undefined) return;
    if (hashes === undefined) {
      this.#open.delete(transfer);
      request.download.onRefused(request, instead);
      this.#onEnded();
      return;
    }
    request.proof = hashes;
    this.#finishIfWhole(transfer, request);
  }

  onBulk(bytes: Bytes): void {
    const decoded = decodeBlockFrame(bytes);
    if (!decoded.ok) {
      this.#peer.close();
      return;
    }
    const frame = decoded.value;
    // Frames of a cancelled transfer may still arrive.
    const request = this.#open.get(frame.transfer)?.request;
    if (request === undefined) return;
    if (!request.download.addFrame(request, frame)) {
      this.#open.delete(frame.transfer);
      request.download.release(request);
      request.download.strike(request.source);
      this.#onEnded();
      return;
    }
    this.#finishIfWhole(frame.transfer, request);
  }

  /** [EXT-1] Ends the requests on an extra connection that has closed, so that they can be repeated on another connection. */
  onClosed(connection: FileConnection): void {
    for (const [transfer, { request, via }] of this.#open) {
      if (via !== connection) continue;
      this.#open.delete(transfer);
      request.download.release(request);
    }
  }

  /** A faster connection has fewer open requests, and so gets more of the new requests. */
  #leastBusy(): FileConnection {
    const connections = this.#peer.extra?.preferred ?? [this.#peer];
    const load = (connection: FileConnection) =>
      [...this.#open.values()].filter(({ via }) => via === connection).length;
    return connections.reduce((best, next) => (load(next) < load(best) ? next : best));
  }

  #finishIfWhole(transfer: number, request: BlockRequest): void {
    if (!request.download.isWhole(request)) return;
    this.#open.delete(transfer);
    this.#peer.blockArrivedMs = request.source.lastActiveMs;
    request.download.finish(request);
    this.#onEnded();
  }
}
