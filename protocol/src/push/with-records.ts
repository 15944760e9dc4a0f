// [PUSH-5] [PUSH-10] Encodes and decodes a push, which may carry signed records. The format is CBOR, because a text
// format would fit a quarter less into a push.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor, decodeKnownFields, encodeCbor } from '../encoding/cbor.ts';
import { array, text as line, map, oneOf, type SchemaType, uint } from '../encoding/schema.ts';
import { ALBUM_FILES_MAX, PUSH_PAYLOAD_BYTES, PUSH_RECORDS_MAX } from '../limits.ts';
import { type WireRecord, wireRecordSchema } from '../peer/channel-frames.ts';
import { decodeRecordBody } from '../records/bodies.ts';
import { MESSAGES_KINDS } from '../records/kinds/messages.ts';
import { decodeStoredJsonPush, type PushPayload, payloadFields } from './payload.ts';

/** [RING-4] Gives the state of a call for the recipient, and the time until which the call rings, by the servers' clock. */
const callSchema = map({ state: oneOf('ringing', 'missed', 'answered'), until: uint() });
export type PushedCall = SchemaType<typeof callSchema>;

const subjectSchema = map({
  is: oneOf('photos', 'videos', 'voice', 'join', 'test', 'deleted', 'added'),
  count: uint(ALBUM_FILES_MAX),
});
/** [PUSH-14] Says what a push is about, so that the recipient's browser can describe it in the recipient's language. */
export type PushSubject = SchemaType<typeof subjectSchema>;

const { text, ...fields } = payloadFields;
const schema = map(
  { ...fields, v: oneOf(2), records: array(wireRecordSchema, PUSH_RECORDS_MAX) },
  { text, call: callSchema, subject: subjectSchema, says: line(32) },
);

export interface PushWithRecords {
  /** If `text` is absent, the text comes from the first record, which is the message or its newest edit. */
  readonly message: Omit<PushPayload, 'text'> & { readonly text?: string };
  readonly records: readonly WireRecord[];
  readonly call?: PushedCall | undefined;
  readonly subject?: PushSubject | undefined;
  /** [PUSH-17] The translation key of the English sentence in `text`. A service worker that has no translation shows `text`. */
  readonly says?: string | undefined;
}

interface ReadPush extends PushWithRecords {
  readonly message: PushPayload;
}

/** Encodes a push without records, which always fits. */
export function encodePush(push: Omit<ReadPush, 'records'>): Bytes {
  return encode({ ...push, records: [] });
}

/** Returns undefined if the result does not fit into a push, whose padding takes at least one byte. */
export function encodePushWithRecords(push: PushWithRecords): Bytes | undefined {
  const bytes = encode(push);
  const fits = bytes.length < PUSH_PAYLOAD_BYTES && push.records.length <= PUSH_RECORDS_MAX;
  return fits ? bytes : undefined;
}

function encode({ message, records, call, subject, says }: PushWithRecords): Bytes {
  return encodeCbor({
    ...message,
    v: 2,
    records,
    ...(call && { call }),
    ...(subject && { subject }),
    ...(says && { says }),
  });
}

/** Decodes a push without verifying its records. Never throws, because any member can send arbitrary bytes. */
export function decodePush(bytes: Bytes): ReadPush | undefined {
  const message = decodeStoredJsonPush(bytes);
  if (message !== undefined) return { message, records: [] };
  const decoded = decodeKnownFields(bytes, schema, PUSH_PAYLOAD_BYTES);
  if (!decoded.ok) return undefined;
  const {
    v: _,
    records,
    call,
    subject,
    says,
    text = textIn(decoded.value.kind, records[0]),
    ...rest
  } = decoded.value;
  if (text === undefined) return undefined;
  return {
    message: { ...rest, text },
    records,
    ...(call && { call }),
    ...(subject && { subject }),
    ...(says && { says }),
  };
}

function textIn(kind: PushPayload['kind'], wire: WireRecord | undefined): string | undefined {
  if (wire?.body === undefined) return undefined;
  const edit = decodeCbor(wire.body, MESSAGES_KINDS.edit.body, PUSH_PAYLOAD_BYTES);
  const body = edit.ok ? edit : decodeRecordBody(kind, wire.body);
  if (!body.ok) return undefined;
  return 'text' in body.value ? body.value.text.trim() : body.value.name;
}
