// Defines the signaling messages between two devices of a pool, each encrypted for the target device. A session
// description is signed together with its sender and receiver, so that a relay cannot replace its DTLS fingerprint.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { signInput } from '../encoding/hash.ts';
import { accept, type Result, refuse } from '../encoding/result.ts';
import {
  bytes,
  bytesUpTo,
  map,
  oneOf,
  type SchemaType,
  text,
  uint,
  union,
} from '../encoding/schema.ts';
import { SDP_BYTES_MAX, SIGNAL_BODY_BYTES_MAX } from '../limits.ts';

/** Every encrypted body begins with an HPKE encapsulated P-256 key of this length. */
export const ENCRYPTION_KEY_BYTES = 65;

export const peerSignalSchema = union('type', {
  /** `sig` (tag `sdp`) covers the other fields, as descriptionSignInput encodes them. */
  description: map(
    {
      type: oneOf('description'),
      pool: bytes(32),
      from: bytes(32),
      to: bytes(32),
      /** The id of the peer connection, chosen by the device that sent the first offer. */
      connection: bytes(16),
      role: oneOf('offer', 'answer'),
      sdp: bytesUpTo(SDP_BYTES_MAX, 1),
      time: uint(),
      sig: bytes(64),
    },
    {
      /** Only an answer has this field, the SHA-256 of the offer's SDP bytes. */
      offer: bytes(32),
    },
  ),
  candidate: map({
    type: oneOf('candidate'),
    pool: bytes(32),
    connection: bytes(16),
    /** An empty string marks the end of the candidates. */
    candidate: text(1024),
    mid: text(64),
  }),
  /** Asks the receiver for a new connection, because the named connection was lost or refused. */
  restart: map({
    type: oneOf('restart'),
    pool: bytes(32),
    connection: bytes(16),
  }),
});
export type PeerSignal = SchemaType<typeof peerSignalSchema>;
export type SignedDescription = Extract<PeerSignal, { type: 'description' }>;

export function decodePeerSignal(body: Bytes): Result<PeerSignal> {
  return decodeCbor(body, peerSignalSchema, SIGNAL_BODY_BYTES_MAX);
}

/** The signature covers every field but `type` and the signature itself. */
export function descriptionSignInput(description: Omit<SignedDescription, 'sig'>): Bytes {
  const { pool, from, to, connection, role, sdp, time, offer } = description;
  return signInput('sdp', encodeCbor({ pool, from, to, connection, role, sdp, time, offer }));
}

/** The word "fingerprint" may occur only once in the whole SDP, because some parsers accept malformed fingerprint lines. */
const FINGERPRINT_WORD = /fingerprint/gi;
const FINGERPRINT_LINE = /^a=fingerprint:sha-256 ((?:[0-9a-f]{2}:){31}[0-9a-f]{2})\r?$/im;

/**
 * Returns the SHA-256 certificate fingerprint in an SDP, as 32 bytes. Refuses an SDP that does not have exactly one
 * fingerprint.
 */
export function sdpFingerprint(sdp: string): Result<Bytes> {
  const pairs = FINGERPRINT_LINE.exec(sdp)?.[1];
  if (pairs === undefined || sdp.match(FINGERPRINT_WORD)?.length !== 1) {
    return refuse('PEER_FINGERPRINT', 'the SDP needs exactly one sha-256 fingerprint of 32 bytes');
  }
  return accept(Uint8Array.from(pairs.split(':'), (pair) => Number.parseInt(pair, 16)));
}
