// An envelope is a statement with its signatures. Decoding checks form only: size limits, deterministic encoding,
// exact fields, a known kind. user-chain.ts and pool-chain.ts check whether the statement is allowed.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { accept, type Refusal, type Result, refuse } from '../encoding/result.ts';
import type { Ref, Schema } from '../encoding/schema.ts';
import { ENVELOPE_BYTES_MAX, STATEMENT_BYTES_MAX } from '../limits.ts';
import { chainEntryHash, poolRef, userHandle, userRef } from './ids.ts';
import {
  type Author,
  type Envelope,
  envelopeSchema,
  type PoolStatement,
  poolStatementSchema,
  type UserStatement,
  userStatementSchema,
} from './statements.ts';

/** A well-formed envelope. Its signatures and authority have not been checked. */
export interface DecodedEnvelope<Statement> {
  readonly statement: Statement;
  readonly envelope: Envelope;
  /** The statement's seq, or 0 for a genesis. */
  readonly seq: number;
  readonly hash: Bytes;
  /** The size of the encoded envelope. */
  readonly bytes: number;
}

export interface OpenUserEnvelope extends DecodedEnvelope<UserStatement> {
  /** The user whose chain the entry belongs to. For a genesis, the reference is derived from the entry itself. */
  readonly user: Ref;
}

export interface OpenPoolEnvelope extends DecodedEnvelope<PoolStatement> {
  readonly pool: Ref;
  readonly author: Author;
}

export function encodeEnvelope(envelope: Envelope): Bytes {
  return encodeCbor(envelope);
}

/** Decodes an envelope of a user chain without verifying it. Never throws. */
export const peekUserStatement: (envelopeBytes: Bytes) => Result<OpenUserEnvelope> =
  decodeOnce(decodeUserEnvelope);

/** Decodes an envelope of a pool chain without verifying it. Never throws. */
export const peekPoolStatement: (envelopeBytes: Bytes) => Result<OpenPoolEnvelope> =
  decodeOnce(decodePoolEnvelope);

/**
 * Caches the decoded result for as long as the input bytes live; the bytes never change. Several checks decode the same
 * chain entry, and decoding takes longer than most checks.
 */
function decodeOnce<T>(decode: (bytes: Bytes) => T): (bytes: Bytes) => T {
  const decoded = new WeakMap<Bytes, T>();
  return (bytes) => {
    const known = decoded.get(bytes);
    if (known !== undefined) return known;
    const fresh = decode(bytes);
    decoded.set(bytes, fresh);
    return fresh;
  };
}

function decodeUserEnvelope(envelopeBytes: Bytes): Result<OpenUserEnvelope> {
  const opened = decodeEnvelope(envelopeBytes, userStatementSchema);
  if (!opened.ok) return opened;
  const { statement, hash } = opened.value;
  const user =
    statement.kind === 'user.genesis'
      ? userRef(userHandle(statement.device.sign, statement.salt), hash)
      : statement.user;
  return accept({ ...opened.value, user });
}

function decodePoolEnvelope(envelopeBytes: Bytes): Result<OpenPoolEnvelope> {
  const opened = decodeEnvelope(envelopeBytes, poolStatementSchema);
  if (!opened.ok) return opened;
  const { statement, hash } = opened.value;
  const pool = statement.kind === 'pool.genesis' ? poolRef(hash) : statement.pool;
  return accept({ ...opened.value, pool, author: statement.author });
}

function decodeEnvelope<S extends { readonly kind: string }>(
  envelopeBytes: Bytes,
  schema: Schema<S>,
): Result<DecodedEnvelope<S>> {
  const decoded = decodeCbor(envelopeBytes, envelopeSchema, ENVELOPE_BYTES_MAX);
  if (!decoded.ok) return asChainRefusal(decoded);
  const { link: chainEntry } = decoded.value;
  const read = decodeCbor(chainEntry, schema, STATEMENT_BYTES_MAX);
  if (!read.ok) return asChainRefusal(read);
  const statement = read.value;
  const seq = 'seq' in statement && typeof statement.seq === 'number' ? statement.seq : 0;
  const bytes = envelopeBytes.length;
  return accept({
    statement,
    envelope: decoded.value,
    seq,
    hash: chainEntryHash(chainEntry),
    bytes,
  });
}

function asChainRefusal(refusal: Refusal): Refusal {
  return refusal.code === 'PROTOCOL_TOO_LARGE'
    ? refusal
    : refuse(refusal.isNewer ? 'CHAIN_UNKNOWN_KIND' : 'CHAIN_MALFORMED', refusal.detail);
}
