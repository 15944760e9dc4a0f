// What a browser reads once it has decrypted a push. It is JSON, because browsers' developer tools deliver only text.

import { type Bytes, utf8 } from '../encoding/bytes.ts';
import {
  lines,
  map,
  oneOf,
  type Shape,
  type ShapeType,
  text,
  textThat,
  uint,
} from '../encoding/shape.ts';
import {
  DISPLAY_NAME_BYTES_MAX,
  POOL_NAME_BYTES_MAX,
  PUSH_PAYLOAD_BYTES,
  PUSH_TEXT_BYTES_MAX,
} from '../limits.ts';

/** Ids become parts of an address, where other characters could open a dialog. */
function id(pattern: RegExp): Shape<string> {
  return textThat((text) => pattern.test(text), 'is no id');
}

/** The newest of `count` messages. For a file, `text` is its name. */
export const payloadFields = {
  pool: id(/^[0-9a-f]{64}$/),
  entry: id(/^[0-9a-f]{64}-[0-9a-f]{32}-\d{1,16}$/),
  count: uint(),
  kind: oneOf('text', 'file'),
  poolName: text(POOL_NAME_BYTES_MAX),
  author: text(DISPLAY_NAME_BYTES_MAX),
  text: lines(PUSH_TEXT_BYTES_MAX),
};
const payloadShape = map({ v: oneOf(1), ...payloadFields });
export type PushPayload = ShapeType<typeof payloadShape>;

export function encodePushPayload(payload: PushPayload): Bytes {
  return utf8(JSON.stringify(payload));
}

/** Any member can send any bytes. Never throws. */
export function decodePushPayload(bytes: Bytes): PushPayload | undefined {
  if (bytes.length > PUSH_PAYLOAD_BYTES) return undefined;
  try {
    const value: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
    return payloadShape(value) === undefined ? (value as PushPayload) : undefined;
  } catch {
    return undefined;
  }
}
