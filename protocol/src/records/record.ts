// Encodes and decodes records. Every device keeps two append-only logs of records per pool. A record's header has its
// position in the log and a hash of its salt and body; the signature covers the header. Salt and body can therefore be
// deleted while the log can still be verified. The first log has the kinds that 0.1.0 signed; the second log has all
// later kinds.

import { type Bytes, concatBytes } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { signInput, taggedHash } from '../encoding/hash.ts';
import { accept, type Result, refuse } from '../encoding/result.ts';
import {
  bytes,
  oneOf,
  type Schema,
  type SchemaType,
  text,
  tuple,
  uint,
} from '../encoding/schema.ts';
import { LOGICAL_COUNTER_MAX, RECORD_HEADER_BYTES_MAX, RECORD_KIND_BYTES_MAX } from '../limits.ts';

export const RECORD_KINDS = ['text', 'file', 'profile', 'pool'] as const;
export type RecordKind = (typeof RECORD_KINDS)[number];

const SIGNATURE_BYTES = 64;
export const SALT_BYTES = 32;
/** The first record of a log has this value as `previous`. */
export const NO_RECORD: Bytes = new Uint8Array(32);

const position = [
  bytes(32),
  bytes(32),
  bytes(16),
  uint(),
  bytes(32),
  uint(),
  uint(LOGICAL_COUNTER_MAX),
  uint(),
  bytes(32),
] as const;
const headerSchema = tuple(oneOf(1), ...position, oneOf(...RECORD_KINDS), bytes(32));
const secondHeaderSchema = tuple(
  oneOf(2),
  ...position,
  text(RECORD_KIND_BYTES_MAX, 'required'),
  bytes(32),
  uint(),
);
type HeaderTuple = SchemaType<typeof headerSchema> | SchemaType<typeof secondHeaderSchema>;
/** A header in a second log begins with this byte, which starts a CBOR array of 13 items. */
const SECOND_HEADER_START = 0x8d;

/** If this bit of `flags` is set, a reader that does not know the record's kind tells the person that something is missing. */
export const FLAG_SHOWN = 1;
/**
 * Marks a retraction that only cleans up a record which has served its purpose, so the mailbox may keep that record
 * until it expires.
 */
export const FLAG_ROUTINE = 2;
/**
 * Marks a retraction of which one action may write thousands, so the mailbox may keep some of the retracted records
 * until they expire.
 */
export const FLAG_BULK = 4;

interface HeaderFields {
  readonly pool: Bytes;
  readonly device: Bytes;
  /** The log's random id. A device whose database has lost records begins a new log. */
  readonly incarnation: Bytes;
  readonly seq: number;
  /** The hash (tag `recordlink`) of the previous record's header, without its signature. */
  readonly previous: Bytes;
  /** `ms` and `counter` form a hybrid logical clock. */
  readonly ms: number;
  readonly counter: number;
  /**
   * `poolSeq` and `poolHead` name the newest entry of the pool's chain that the author knew. The author's role at that
   * entry applies to the record.
   */
  readonly poolSeq: number;
  readonly poolHead: Bytes;
  /** The hash (tag `body`) of the record's salt and body. */
  readonly content: Bytes;
}

/** The header of a record in a first log. */
export interface RecordHeader extends HeaderFields {
  readonly kind: RecordKind;
  readonly flags?: undefined;
}

/** The header of a record in a second log. */
export interface SecondHeader extends HeaderFields {
  readonly kind: string;
  readonly flags: number;
}

export type AnyHeader = RecordHeader | SecondHeader;

export function encodeRecordHeader(h: AnyHeader): Bytes {
  const position = [
    h.pool,
    h.device,
    h.incarnation,
    h.seq,
    h.previous,
    h.ms,
    h.counter,
    h.poolSeq,
    h.poolHead,
  ] as const;
  const fields: HeaderTuple =
    h.flags === undefined
      ? [1, ...position, h.kind, h.content]
      : [2, ...position, h.kind, h.content, h.flags];
  return encodeCbor(fields);
}

export function recordSignInput(header: Bytes): Bytes {
  return signInput('record', header);
}

/** Returns a record's id, which is also the `previous` of the next record. */
export function recordHash(header: Bytes): Bytes {
  return taggedHash('recordlink', header);
}

export function recordContent(salt: Bytes, body: Bytes): Bytes {
  return taggedHash('body', salt, body);
}

export interface SignedRecord<H extends AnyHeader = RecordHeader> {
  readonly header: H;
  readonly headerBytes: Bytes;
  readonly signature: Bytes;
}

export function joinRecord(headerBytes: Bytes, signature: Bytes): Bytes {
  return concatBytes(headerBytes, signature);
}

export function isOfSecondLog(signed: Bytes): boolean {
  return signed[0] === SECOND_HEADER_START;
}

/** Decodes a record of a first log, and separates the signature, which the caller must verify. */
export function decodeRecord(signed: Bytes): Result<SignedRecord> {
  return decodeSigned(signed, headerSchema, (f) => ({ ...fieldsOf(f), kind: f[10] }));
}

/** Works like decodeRecord, but accepts a record of either log. */
export function decodeAnyRecord(signed: Bytes): Result<SignedRecord<AnyHeader>> {
  if (!isOfSecondLog(signed)) return decodeRecord(signed);
  return decodeSigned(signed, secondHeaderSchema, (f) => {
    return { ...fieldsOf(f), kind: f[10], flags: f[12] };
  });
}

function decodeSigned<Fields, H extends AnyHeader>(
  signed: Bytes,
  schema: Schema<Fields>,
  headerOf: (fields: Fields) => H,
): Result<SignedRecord<H>> {
  const split = signed.length - SIGNATURE_BYTES;
  if (split <= 0) return refuse('PROTOCOL_MALFORMED', 'the record is too short');
  const headerBytes = signed.slice(0, split);
  const decoded = decodeCbor(headerBytes, schema, RECORD_HEADER_BYTES_MAX);
  if (!decoded.ok) return decoded;
  return accept({
    headerBytes,
    signature: signed.slice(split),
    header: headerOf(decoded.value),
  });
}

function fieldsOf(f: HeaderTuple): HeaderFields {
  return {
    pool: f[1],
    device: f[2],
    incarnation: f[3],
    seq: f[4],
    previous: f[5],
    ms: f[6],
    counter: f[7],
    poolSeq: f[8],
    poolHead: f[9],
    content: f[11],
  };
}
