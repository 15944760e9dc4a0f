// Defines file links, with which a visitor without an account downloads one file from a device
// (docs/internals/protocol/file-links.md).

import { fromBase64url, toBase64url } from '../encoding/base64url.ts';
import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor, decodeKnownFields, encodeCbor } from '../encoding/cbor.ts';
import { type Result, refuse } from '../encoding/result.ts';
import {
  bytes,
  bytesUpTo,
  map,
  oneOf,
  type Ref,
  refSchema,
  type SchemaType,
  text,
  uint,
  union,
} from '../encoding/schema.ts';
import {
  ANONYMOUS_SESSION_BODY_BYTES_MAX,
  ANONYMOUS_SESSION_READ_BYTES_MAX,
  FILE_BYTES_MAX,
  FILE_NAME_BYTES_MAX,
  MEDIA_TYPE_BYTES_MAX,
} from '../limits.ts';

export { ANONYMOUS_SESSION_READ_BYTES_MAX };

/**
 * Signals between visitors and devices use this reserved pool reference. No chain has this hash, so nobody can watch
 * the pool.
 */
export const ANONYMOUS_SESSION_POOL: Ref = [0, new Uint8Array(32).fill(1)];

const PREFIX = 'file=';
/** The pattern ignores trailing characters, because other programs may put punctuation after a link. */
const FRAGMENT = /^file=([\w-]{1,200})/;
const MESSAGE_BYTES_MAX = 1024;

const linkSchema = map({ v: oneOf(1), user: refSchema, key: bytes(32) });
export type FileLink = SchemaType<typeof linkSchema>;

/** Returns the URL fragment without its `#`. */
export function encodeFileLink(link: FileLink): string {
  return PREFIX + toBase64url(encodeCbor(link));
}

export function decodeFileLink(fragment: string): Result<FileLink> {
  const encoded = fromBase64url(FRAGMENT.exec(fragment)?.[1] ?? '');
  if (encoded === undefined) return refuse('PROTOCOL_MALFORMED', 'not base64url');
  return decodeCbor(encoded, linkSchema, encoded.length);
}

/** Each connection has a random id, so that a node cannot pass an answer to another visitor. */
const connection = bytes(16);
const sdp = bytesUpTo(ANONYMOUS_SESSION_BODY_BYTES_MAX);

const signalSchema = union('type', {
  /** `visitor` is a random id that stays the same when the visitor reconnects. */
  offer: map({ type: oneOf('offer'), connection, sdp, visitor: bytes(16) }),
  answer: map({ type: oneOf('answer'), connection, sdp }),
  candidate: map({ type: oneOf('candidate'), connection, candidate: text(1024), mid: text(32) }),
  /** `gone` means that the device no longer has the file, and `busy` that it is serving other visitors. */
  refusal: map({ type: oneOf('refusal'), connection, reason: oneOf('gone', 'busy') }),
});
export type AnonymousSessionSignal = SchemaType<typeof signalSchema>;

export function decodeAnonymousSessionSignal(plain: Bytes): Result<AnonymousSessionSignal> {
  return decodeKnownFields(plain, signalSchema, ANONYMOUS_SESSION_BODY_BYTES_MAX);
}

/**
 * The header is the device's first message on the channel. All later messages are the bytes that the visitor has
 * requested, in order.
 */
const headerSchema = map({
  name: text(FILE_NAME_BYTES_MAX),
  size: uint(FILE_BYTES_MAX),
  type: text(MEDIA_TYPE_BYTES_MAX),
});
export type AnonymousSessionHeader = SchemaType<typeof headerSchema>;

export function decodeAnonymousSessionHeader(message: Bytes): Result<AnonymousSessionHeader> {
  return decodeKnownFields(message, headerSchema, MESSAGE_BYTES_MAX);
}

const requestSchema = union('type', {
  read: map({
    type: oneOf('read'),
    offset: uint(),
    length: uint(ANONYMOUS_SESSION_READ_BYTES_MAX),
  }),
  /** The visitor has saved the file. */
  done: map({ type: oneOf('done') }),
});
export type AnonymousSessionRequest = SchemaType<typeof requestSchema>;

export function decodeAnonymousSessionRequest(message: Bytes): Result<AnonymousSessionRequest> {
  return decodeKnownFields(message, requestSchema, MESSAGE_BYTES_MAX);
}
