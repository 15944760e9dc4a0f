// Defines pairing, by which a person adds a new device to their account. The two devices find each other by a code and
// compute six digits, which the person compares. Their messages pass through a node that may be malicious. The new
// device therefore commits to its keys before it learns the other device's identity, and the digits are a hash of all
// messages, so a node in the middle succeeds with a chance of one in a million (a short authentication string, as in
// ZRTP, RFC 6189 section 4.3). The QR code on the new device's screen also contains a secret, with which the other
// device proves that it has seen that screen.

import { fromBase64url, toBase64url } from '../encoding/base64url.ts';
import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { taggedHash, taggedMac } from '../encoding/hash.ts';
import { type Result, refuse } from '../encoding/result.ts';
import {
  bytes,
  bytesUpTo,
  headSchema,
  map,
  oneOf,
  refSchema,
  type SchemaType,
  text,
  union,
} from '../encoding/schema.ts';
import {
  PAIRING_BODY_BYTES_MAX,
  PAIRING_CODE_CHARS,
  PAIRING_LINK_CHARS_MAX,
  STATEMENT_BYTES_MAX,
} from '../limits.ts';
import { deviceSchema } from './statements.ts';

const v = oneOf(1);

const announcementSchema = map({ device: deviceSchema, nonce: bytes(32) });
/** The new device's keys and a random number. The device sends a commitment to them first and reveals them later. */
export type Announcement = SchemaType<typeof announcementSchema>;

const introductionSchema = map({
  user: refSchema,
  head: headSchema,
  device: bytes(32),
  nonce: bytes(32),
});
/**
 * The existing device introduces itself with its account, the head of the account's chain, its device id, and a random
 * number.
 */
export type Introduction = SchemaType<typeof introductionSchema>;

const pairingBodySchema = union('step', {
  /** The new device begins by sending the commitment to its announcement. */
  commit: map({ v, step: oneOf('commit'), commit: bytes(32) }),
  /** The existing device sends its introduction. `mac` is present if and only if the new device's QR code was scanned. */
  introduce: map(
    { v, step: oneOf('introduce'), introduction: introductionSchema },
    { mac: bytes(32) },
  ),
  /** The new device reveals the announcement that it committed to. */
  announce: map({ v, step: oneOf('announce'), announcement: announcementSchema }),
  /** The existing device sends the device.add statement after the person has confirmed the digits on that device. */
  statement: map({ v, step: oneOf('statement'), link: bytesUpTo(STATEMENT_BYTES_MAX, 1) }),
  /** The new device sends its own signature over the statement after the person has confirmed the digits on that device. */
  own: map({ v, step: oneOf('own'), sig: bytes(64) }),
  /** The existing device reports that the statement has been added to the chain. */
  added: map({ v, step: oneOf('added') }),
  /** Either device reports that the person said that the digits differ. */
  differ: map({ v, step: oneOf('differ') }),
});
export type PairingBody = SchemaType<typeof pairingBodySchema>;
export type PairingStep = PairingBody['step'];
type Unversioned<B> = B extends PairingBody ? Omit<B, 'v'> : never;

export function encodePairingBody(body: Unversioned<PairingBody>): Bytes {
  return encodeCbor({ v: 1, ...body });
}

/** Returns a refusal for a malformed message, and never throws. */
export function decodePairingBody(body: Bytes): Result<PairingBody> {
  return decodeCbor(body, pairingBodySchema, PAIRING_BODY_BYTES_MAX);
}

export function pairingCommit(announcement: Announcement): Bytes {
  return taggedHash('meetcommit', encodeCbor(announcement));
}

/** The values that both devices know after the `introduce` step. */
export interface PairingTranscript {
  readonly realm: Bytes;
  readonly commit: Bytes;
  readonly introduction: Introduction;
}

/**
 * Returns six digits that depend on all pairing messages. The digits come from 48 bits of the hash, which keeps the
 * modulo bias below 10^-8.
 */
export function pairingDigits(begun: PairingTranscript, announcement: Announcement): string {
  const { realm, commit, introduction } = begun;
  const seen = encodeCbor({ realm, commit, introduction, announcement });
  const hash = taggedHash('meetdigits', seen);
  const view = new DataView(hash.buffer, hash.byteOffset);
  const number = view.getUint16(0) * 2 ** 32 + view.getUint32(2);
  return (number % 1_000_000).toString().padStart(6, '0');
}

/** Returns the MAC with which the existing device proves that it knows the secret in the new device's QR code. */
export function pairingMac(
  secret: Bytes,
  { realm, commit, introduction }: PairingTranscript,
): Bytes {
  return taggedMac('meetmac', secret, encodeCbor({ realm, commit, introduction }));
}

const pairingLinkSchema = map({
  v,
  realm: bytes(32),
  code: text(PAIRING_CODE_CHARS),
  commit: bytes(32),
  secret: bytes(32),
});
/** The contents of the URL fragment in a new device's QR code. */
export type PairingLink = SchemaType<typeof pairingLinkSchema>;

export function encodePairingLink(link: PairingLink): string {
  return toBase64url(encodeCbor(link));
}

/** Decodes the part of the fragment after `device=`. Never throws. */
export function decodePairingLink(text: string): Result<PairingLink> {
  if (text.length > PAIRING_LINK_CHARS_MAX) {
    return refuse('PROTOCOL_TOO_LARGE', `${text.length} characters`);
  }
  const bytes = fromBase64url(text);
  if (bytes === undefined) return refuse('PROTOCOL_MALFORMED', 'not base64url');
  return decodeCbor(bytes, pairingLinkSchema, bytes.length);
}
