// Frames on the peer port, [PEER-2]: length u32 of all that follows (at most FRAME_BYTES_MAX) | version u8
// (3) | cluster id (16) | sender's node id (16) | sender's incarnation (16) | sender's boot number u32 | its
// boot id (8) | the batch of that boot u64 | its newest durable batch u64 | receiver's node id (16) |
// sender's clock u64 (ms) | kind u8 | payload | CRC-32 u32 over everything between length and checksum. TLS
// protects the bytes in transit; the checksum also detects damage in the memory of both nodes.

import { crc32 } from 'node:zlib';
import { ByteReader, ByteWriter } from './bytes.ts';
import { ID_CACHE } from './id-cache.ts';
import type { StoreClaim } from './identity.ts';

const FRAME_VERSION = 3;
export const FRAME_BYTES_MAX = 4_194_304;
const HEADER_BYTES = 102;
const CHECKSUM_BYTES = 4;
const LENGTH_BYTES = 4;
export const PAYLOAD_BYTES_MAX = FRAME_BYTES_MAX - HEADER_BYTES - CHECKSUM_BYTES;

export const FRAME_KIND = {
  /** First on every connection, and when nothing else was sent for 0.4 s. */
  hello: 1,
  raft: 2,
  proposal: 3,
  proposalReply: 4,
  application: 5,
  refusal: 6,
  snapshotChunk: 7,
  snapshotAnswer: 8,
  idleGroups: 9,
  commandDelay: 10,
  introduction: 11,
} as const;

/** One of FRAME_KIND, or a kind of a newer node, which is ignored. */
export type FrameKind = number;

export interface FrameHeader extends StoreClaim {
  readonly clusterId: string;
  readonly sender: string;
  readonly incarnation: string;
  readonly receiver: string;
  readonly clockMs: number;
}

export interface PeerFrame extends FrameHeader {
  readonly kind: FrameKind;
  readonly payload: Uint8Array;
}

export type FrameRefusal = 'version' | 'size' | 'checksum' | 'truncated';

export type DecodedFrame =
  | { readonly ok: true; readonly frame: PeerFrame }
  | { readonly ok: false; readonly reason: FrameRefusal };

/** The whole frame, including its length. */
export function encodePeerFrame(frame: PeerFrame): Uint8Array {
  if (frame.payload.length > PAYLOAD_BYTES_MAX)
    throw new Error('the payload exceeds the size limit of a frame');
  const length = HEADER_BYTES + frame.payload.length + CHECKSUM_BYTES;
  const bytes = new ByteWriter(LENGTH_BYTES + length)
    .u32(length)
    .u8(FRAME_VERSION)
    .bytes(ID_CACHE.bytesOf(frame.clusterId))
    .bytes(ID_CACHE.bytesOf(frame.sender))
    .bytes(ID_CACHE.bytesOf(frame.incarnation))
    .u32(frame.bootNumber)
    .bytes(ID_CACHE.bytesOf(frame.bootId))
    .u64(frame.bootBatch)
    .u64(frame.batch)
    .bytes(ID_CACHE.bytesOf(frame.receiver))
    .u64(frame.clockMs)
    .u8(frame.kind)
    .bytes(frame.payload)
    .u32(0)
    .finish();
  const end = bytes.length - CHECKSUM_BYTES;
  new DataView(bytes.buffer, bytes.byteOffset).setUint32(
    end,
    crc32(bytes.subarray(LENGTH_BYTES, end)),
  );
  return bytes;
}

/** Reads what follows the length. */
export function decodePeerFrame(bytes: Uint8Array): DecodedFrame {
  if (bytes.length > FRAME_BYTES_MAX) return { ok: false, reason: 'size' };
  if (bytes.length < HEADER_BYTES + CHECKSUM_BYTES) return { ok: false, reason: 'truncated' };
  if (bytes[0] !== FRAME_VERSION) return { ok: false, reason: 'version' };
  const end = bytes.length - CHECKSUM_BYTES;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (view.getUint32(end) !== crc32(bytes.subarray(0, end))) {
    return { ok: false, reason: 'checksum' };
  }
  const reader = new ByteReader(bytes.subarray(1, end));
  const frame = {
    clusterId: ID_CACHE.idOf(reader.bytes(16)),
    sender: ID_CACHE.idOf(reader.bytes(16)),
    incarnation: ID_CACHE.idOf(reader.bytes(16)),
    bootNumber: reader.u32(),
    bootId: ID_CACHE.idOf(reader.bytes(8)),
    bootBatch: reader.u64(),
    batch: reader.u64(),
    receiver: ID_CACHE.idOf(reader.bytes(16)),
    clockMs: reader.u64(),
    kind: reader.u8(),
    payload: reader.rest(),
  };
  if (reader.bad) return { ok: false, reason: 'truncated' };
  return { ok: true, frame };
}

/** Splits a byte stream into frames. A length over the limit is refused before anything is buffered. */
export class FrameSplitter {
  #chunks: Uint8Array[] = [];
  #buffered = 0;
  /** The bytes that must be buffered before another length or frame is complete. */
  #wanted = LENGTH_BYTES;

  /** The frames (without length) that are complete now, or undefined if a length is invalid. */
  push(chunk: Uint8Array): Uint8Array[] | undefined {
    this.#chunks.push(chunk);
    this.#buffered += chunk.length;
    if (this.#buffered < this.#wanted) return [];
    const joined = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    // Decoders take many views, and those of a Buffer cost more than those of a plain array.
    const bytes = new Uint8Array(joined.buffer, joined.byteOffset, joined.length);
    const reader = new ByteReader(bytes);
    const bodies: Uint8Array[] = [];
    let at = 0;
    this.#wanted = LENGTH_BYTES;
    while (reader.remaining >= LENGTH_BYTES) {
      const length = reader.u32();
      if (length > FRAME_BYTES_MAX || length < HEADER_BYTES + CHECKSUM_BYTES) return undefined;
      if (reader.remaining < length) {
        this.#wanted += length;
        break;
      }
      bodies.push(reader.bytes(length));
      at += LENGTH_BYTES + length;
    }
    this.#buffered = bytes.length - at;
    this.#chunks = this.#buffered === 0 ? [] : [bytes.subarray(at)];
    return bodies;
  }
}
