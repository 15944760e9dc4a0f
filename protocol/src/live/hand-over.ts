// Defines the messages with which a member's page hands a text or a file link to a page without an account. The
// messages pass through nodes, so both people compare a check number. docs/internals/protocol/nearby.md has the rules.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { taggedHash } from '../encoding/hash.ts';
import type { Result } from '../encoding/result.ts';
import { bytes, bytesUpTo, map, oneOf, type SchemaType, union } from '../encoding/schema.ts';
import { HANDED_TEXT_BYTES_MAX, PAIRING_BODY_BYTES_MAX } from '../limits.ts';

const stepSchema = union('step', {
  /** The page that hands over the content sends `commit`, `reveal` and `sealed`. */
  commit: map({ step: oneOf('commit'), commit: bytes(32) }),
  /** The receiving page sends a fresh HPKE public key. */
  key: map({ step: oneOf('key'), key: bytes(65) }),
  reveal: map({ step: oneOf('reveal'), contentHash: bytes(32) }),
  yes: map({ step: oneOf('yes') }),
  no: map({ step: oneOf('no') }),
  sealed: map({ step: oneOf('sealed'), sealed: bytesUpTo(PAIRING_BODY_BYTES_MAX) }),
  done: map({ step: oneOf('done') }),
});
export type HandOverStep = SchemaType<typeof stepSchema>;

/** `value` is the text or the link's fragment, in UTF-8. The salt keeps the content's hash from revealing the value. */
const contentSchema = map({
  salt: bytes(32),
  kind: oneOf('text', 'link'),
  value: bytesUpTo(HANDED_TEXT_BYTES_MAX, 1),
});
export type HandedContent = SchemaType<typeof contentSchema>;

export function decodeHandOverStep(body: Bytes): Result<HandOverStep> {
  return decodeCbor(body, stepSchema, PAIRING_BODY_BYTES_MAX);
}

export function decodeHandedContent(plain: Bytes): Result<HandedContent> {
  return decodeCbor(plain, contentSchema, PAIRING_BODY_BYTES_MAX);
}

export function handedHash(content: HandedContent): Bytes {
  return taggedHash('handed', encodeCbor(content));
}

export function handOverCommit(contentHash: Bytes): Bytes {
  return taggedHash('handcommit', contentHash);
}

/**
 * The check number has four digits, so that nobody mistakes it for the six-digit code. A code works only once, so a man
 * in the middle has one try.
 */
export function handOverCheck(contentHash: Bytes, key: Bytes): string {
  const hash = taggedHash('handcheck', contentHash, key);
  const number = new DataView(hash.buffer, hash.byteOffset).getUint32(0);
  return `${number % 10_000}`.padStart(4, '0');
}
