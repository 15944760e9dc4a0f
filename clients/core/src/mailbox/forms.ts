// Defines the formats of the items that devices store in the mailbox (docs/internals/protocol/mailbox.md). Any member
// can store arbitrary bytes in an item.

import {
  array,
  type Bytes,
  bytes,
  bytesUpTo,
  decodeCbor,
  headSchema,
  map,
  oneOf,
  POOL_MEMBERS_MAX,
  RECORD_HEADER_BYTES_MAX,
  refSchema,
  type Schema,
  type SchemaType,
  text,
  tuple,
  uint,
  wireRecordSchema,
} from '@rockpool/protocol';
import { MAILBOX_ITEM_BYTES_MAX, MAILBOX_ITEM_SPAN_MAX } from '@rockpool/protocol/limits';
import {
  STATUS_FAULTS_MAX,
  STATUS_FILES_MAX,
  STATUS_LOGS_MAX,
  STORED_WRAPPED_KEYS_MAX,
  WRAPPED_KEYS_PER_ITEM_MAX,
} from './limits.ts';

/** A key's id has this length, and device ids and chain entry hashes are truncated to it. */
export const SHORT_ID_BYTES = 16;
export const TAG_BYTES = 8;

const v = oneOf(1);
const id = bytes(32);
const shortId = bytes(SHORT_ID_BYTES);
const tag = bytes(TAG_BYTES);
const content = bytesUpTo(MAILBOX_ITEM_BYTES_MAX, 1);
const signature = bytes(64);

/** [BOX-6] The signed description of a mailbox key: who created it, when, and which revocations the creator knew. */
export const statementSchema = map(
  {
    v,
    pool: id,
    /** This field is the hash of the key, not the key itself. */
    secret: id,
    user: refSchema,
    device: id,
    ms: uint(),
    head: headSchema,
    before: uint(),
    /** Each revocation is [member, seq of the chain entry, truncated hash of that entry]. */
    endings: array(tuple(id, uint(), shortId), POOL_MEMBERS_MAX),
  },
  { backup: oneOf(1) },
);
export type KeyStatement = SchemaType<typeof statementSchema>;

/** [BOX-8] Each element of `grants` is [truncated device id, wrapped key]. */
export const wrappedKeysSchema = map({
  v,
  statement: content,
  sig: signature,
  grants: array(tuple(shortId, bytesUpTo(256)), WRAPPED_KEYS_PER_ITEM_MAX),
});

/**
 * [BKP-16] Describes a key in a device's own store. Each element of `streams` is [stream id, stream version, the
 * devices for which the stream has wrapped keys].
 */
const storedKeySchema = map(
  {
    statement: content,
    sig: signature,
    links: array(bytes(SHORT_ID_BYTES + 32), STORED_WRAPPED_KEYS_MAX),
    streams: array(
      tuple(text(512), uint(), array(shortId, STORED_WRAPPED_KEYS_MAX)),
      STORED_WRAPPED_KEYS_MAX,
    ),
  },
  { secret: id },
);
export const storedKeysSchema = array(storedKeySchema, STORED_WRAPPED_KEYS_MAX);

/**
 * A label says what a stream contains, as [layer, device, incarnation, seq]. `seq` is the seq of a file's offer, and 0
 * for records.
 */
export const labelSchema = tuple(oneOf('whole', 'headers', 'file'), id, bytes(16), uint());
export type Label = SchemaType<typeof labelSchema>;
export type Layer = Exclude<Label[0], 'file'>;

export const recordsSchema = array(wireRecordSchema, MAILBOX_ITEM_SPAN_MAX, 1);

/** [BOX-15] `lacks` names the keys that the device needs. `sealed` is its encrypted status, if it has a key. */
export const statusItemSchema = map(
  { v, lacks: array(shortId, STATUS_FAULTS_MAX) },
  { sealed: tuple(shortId, content) },
);
export const signedStatusSchema = tuple(content, signature);
export const statusSchema = map(
  {
    v,
    pool: id,
    ms: uint(),
    /** Each log is [tag, length, truncated id of the newest record, seq of the first record still lacking its body]. */
    logs: array(tuple(tag, uint(), tag, uint()), STATUS_LOGS_MAX),
    failed: array(tag, STATUS_FAULTS_MAX),
    contradicting: array(bytesUpTo(RECORD_HEADER_BYTES_MAX + 64), STATUS_FAULTS_MAX),
    has: array(tag, STATUS_FILES_MAX),
    wants: array(tag, STATUS_FILES_MAX),
  },
  {
    /** [BOX-25] Is set if the device cannot read the backup, so the files in `wants` must come through the mailbox. */
    lacksBackup: oneOf(1),
  },
);
export type Status = SchemaType<typeof statusSchema>;

/** Returns undefined unless the bytes match the schema. */
export function decoded<T>(data: Bytes | undefined, schema: Schema<T>): T | undefined {
  const result = data && decodeCbor(data, schema, MAILBOX_ITEM_BYTES_MAX);
  return result?.ok ? result.value : undefined;
}
