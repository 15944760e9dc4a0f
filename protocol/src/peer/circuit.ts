// A circuit connects two devices through a third device, the relay, which can neither read nor change what it forwards.
// This file defines what the two ends sign, how they derive their keys, and the frame of the bulk lane. The other
// frames are in channel-frames.ts.

import { hkdf } from '@noble/hashes/hkdf.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { type Bytes, concatBytes, utf8 } from '../encoding/bytes.ts';
import { encodeCbor } from '../encoding/cbor.ts';
import { signInput } from '../encoding/hash.ts';
import { CIRCUIT_BULK_WINDOW_BYTES, CIRCUIT_CONTROL_WINDOW_BYTES } from '../limits.ts';
import type { ChannelFrame } from './channel-frames.ts';

export type CircuitOffer = Extract<ChannelFrame, { type: 'circuitOffer' }>;
export type CircuitAnswer = Extract<ChannelFrame, { type: 'circuitAnswer' }>;
export type Lane = 'control' | 'bulk';
export type CircuitRole = 'offer' | 'answer';

export const LANES: readonly Lane[] = ['control', 'bulk'];
export const WINDOW_BYTES: Readonly<Record<Lane, number>> = {
  control: CIRCUIT_CONTROL_WINDOW_BYTES,
  bulk: CIRCUIT_BULK_WINDOW_BYTES,
};

/** These flags form a piece's first byte, which is authenticated but not encrypted. */
export const PIECE_FLAGS = { more: 1, nextKey: 2 } as const;

export function offerSignInput(pool: Bytes, offer: Omit<CircuitOffer, 'type' | 'sig'>): Bytes {
  const { circuit, from, to, via, key, time, poolHead } = offer;
  return signInput('circuit', encodeCbor({ pool, circuit, from, to, via, key, time, poolHead }));
}

/**
 * The answer's signature also covers the whole offer. The same bytes are the transcript from which the circuit's keys
 * are derived.
 */
export function answerSignInput(
  pool: Bytes,
  offer: CircuitOffer,
  { key, poolHead }: Pick<CircuitAnswer, 'key' | 'poolHead'>,
): Bytes {
  const hash = sha256(offerSignInput(pool, offer));
  return signInput('circuit', encodeCbor({ offer: hash, key, poolHead }));
}

/** Derives the first secret for the data that one end sends on one lane. `shared` is the x coordinate that ECDH yields. */
export function laneSecret(
  shared: Bytes,
  transcript: Bytes,
  sender: CircuitRole,
  lane: Lane,
): Bytes {
  return derive(shared, sha256(transcript), `${sender} ${lane}`);
}

/** Derives an AES-256-GCM key and the next secret from a lane's current secret. */
export function keyAndNextSecret(secret: Bytes): readonly [key: Bytes, next: Bytes] {
  return [derive(secret, undefined, 'key'), derive(secret, undefined, 'next')];
}

function derive(input: Bytes, salt: Bytes | undefined, purpose: string): Bytes {
  return hkdf(sha256, input, salt, utf8(`rockpool/circuit/v1 ${purpose}`), 32);
}

/** `count` is the number of pieces that were already encrypted with the same key. */
export function pieceNonce(count: number): Bytes {
  const nonce = new Uint8Array(12);
  new DataView(nonce.buffer).setBigUint64(4, BigInt(count));
  return nonce;
}

/**
 * These bytes take the place of a block frame's transfer number and offset. No block has such an offset, so the two
 * kinds of frame cannot be confused.
 */
const BULK_PIECE_PREFIX = new Uint8Array(8).fill(0xff);
const HEADER_BYTES = BULK_PIECE_PREFIX.length + 16;

export function encodeBulkPiece(circuit: Bytes, piece: Bytes): Bytes {
  return concatBytes(BULK_PIECE_PREFIX, circuit, piece);
}

/** Returns undefined for a block frame. The result shares the memory of `frame`. */
export function readBulkPiece(frame: Bytes): { circuit: Bytes; piece: Bytes } | undefined {
  if (frame.length <= HEADER_BYTES || BULK_PIECE_PREFIX.some((byte, at) => frame[at] !== byte))
    return undefined;
  return {
    circuit: frame.subarray(BULK_PIECE_PREFIX.length, HEADER_BYTES),
    piece: frame.subarray(HEADER_BYTES),
  };
}
