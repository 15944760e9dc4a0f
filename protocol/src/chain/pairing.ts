// Pairing: how a person adds a new device to their account. The two devices find each other by a code and compute six
// digits, which the person compares. Their messages pass through a node that may be malicious. The new device
// therefore commits to its keys before it learns the other device's identity, and the digits are a hash of all messages,
// so a node in the middle succeeds with a chance of one in a million (a short authentication string, as in ZRTP,
// RFC 6189 section 4.3). A link scanned from the new device's screen also contains a secret. By it the other device
// proves that it has seen that screen.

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
/** The existing device introduces itself: account, newest link of its chain, device id, and a random number. */
export type Introduction = SchemaType<typeof introductionSchema>;

const pairingBodySchema = union('step', {
  /** New device, first message: the commitment to its announcement. */
  commit: map({ v, step: oneOf('commit'), commit: bytes(32) }),
  /** Existing device. `mac` is present exactly if the new device's link was scanned. */
  introduce: map(
    { v, step: oneOf('introduce'), introduction: introductionSchema },
    { mac: bytes(32) },
  ),
  /** New device: the announcement that it committed to. */
  announce: map({ v, step: oneOf('announce'), announcement: announcementSchema }),
  /** Existing device, after the person confirmed the digits there: the device.add statement. */
  statement: map({ v, step: oneOf('statement'), link: bytesUpTo(STATEMENT_BYTES_MAX, 1) }),
  /** New device, after the person confirmed the digits there: its own signature over the statement. */
  own: map({ v, step: oneOf('own'), sig: bytes(64) }),
  /** Existing device: the link is in the chain. */
  added: map({ v, step: oneOf('added') }),
  /** Either device: the person said that the digits differ. */
  differ: map({ v, step: oneOf('differ') }),
});
export type PairingBody = SchemaType<typeof pairingBodySchema>;
export type PairingStep = PairingBody['step'];
type Unversioned<B> = B extends PairingBody ? Omit<B, 'v'> : never;

export function encodePairingBody(body: Unversioned<PairingBody>): Bytes {
  return encodeCbor({ v: 1, ...body });
}

/** Never throws. */
export function decodePairingBody(body: Bytes): Result<PairingBody> {
  return decodeCbor(body, pairingBodySchema, PAIRING_BODY_BYTES_MAX);
}

export function pairingCommit(announcement: Announcement): Bytes {
  return taggedHash('meetcommit', encodeCbor(announcement));
}

/** What both devices know of the pairing after the introduction. */
export interface PairingTranscript {
  readonly realm: Bytes;
  readonly commit: Bytes;
  readonly introduction: Introduction;
}

/** Six digits that depend on all messages. They use 48 bits of the hash, which keeps the modulo bias below 10^-8. */
export function pairingDigits(begun: PairingTranscript, announcement: Announcement): string {
  const { realm, commit, introduction } = begun;
  const seen = encodeCbor({ realm, commit, introduction, announcement });
  const hash = taggedHash('meetdigits', seen);
  const view = new DataView(hash.buffer, hash.byteOffset);
  const number = view.getUint16(0) * 2 ** 32 + view.getUint32(2);
  return (number % 1_000_000).toString().padStart(6, '0');
}

/** Proves that the device that introduces itself knows the secret of the new device's link. */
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
/** The contents of the link in a new device's QR code; they are in the URL fragment. */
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
