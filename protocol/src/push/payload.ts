// Defines the fields with which a push describes a message.

import type { Bytes } from '../encoding/bytes.ts';
import {
  lines,
  map,
  oneOf,
  type Schema,
  type SchemaType,
  text,
  textThat,
  uint,
} from '../encoding/schema.ts';
import {
  DISPLAY_NAME_BYTES_MAX,
  POOL_NAME_BYTES_MAX,
  PUSH_PAYLOAD_BYTES,
  PUSH_TEXT_BYTES_MAX,
} from '../limits.ts';

/** Ids must match a strict pattern because they become part of a URL, where other characters could open a dialog. */
function id(pattern: RegExp): Schema<string> {
  return textThat((text) => pattern.test(text), 'is no id');
}

/** The fields describe the newest of `count` messages. For a file, `text` is the file's name. */
export const payloadFields = {
  pool: id(/^[0-9a-f]{64}$/),
  entry: id(/^[0-9a-f]{64}-[0-9a-f]{32}-\d{1,16}$/),
  count: uint(),
  kind: oneOf('text', 'file'),
  poolName: text(POOL_NAME_BYTES_MAX),
  author: text(DISPLAY_NAME_BYTES_MAX),
  text: lines(PUSH_TEXT_BYTES_MAX),
};
const payloadSchema = map(payloadFields);
export type PushPayload = SchemaType<typeof payloadSchema>;

const storedSchema = map({ v: oneOf(1), ...payloadFields });

/**
 * Reads the JSON of version 1, which release 0.5.0 stored in prepared pushes [PER-14]. Never throws, because any member
 * can send arbitrary bytes.
 */
export function decodeStoredJsonPush(bytes: Bytes): PushPayload | undefined {
  if (bytes.length > PUSH_PAYLOAD_BYTES) return undefined;
  try {
    const value: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
    if (storedSchema(value) !== undefined) return undefined;
    const { v: _, ...payload } = value as SchemaType<typeof storedSchema>;
    return payload;
  } catch {
    return undefined;
  }
}
