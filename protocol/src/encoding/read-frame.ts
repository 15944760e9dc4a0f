// Reads frames that may come from a newer version. Frames are not signed, so unknown fields and frame types can be
// ignored without changing the meaning of the rest.

import type { Bytes } from './bytes.ts';
import { decodeKnownFields } from './cbor.ts';
import { type Result, refuse } from './result.ts';
import { map, type Schema, text } from './schema.ts';

/**
 * Drops unknown fields, and refuses a frame of an unknown type with PROTOCOL_UNKNOWN_FRAME, so that the caller can
 * ignore that frame. `schema` must be a union over the field `type`.
 */
export function readFrame<T>(frame: Bytes, schema: Schema<T>, bytesMax: number): Result<T> {
  const decoded = decodeKnownFields(frame, schema, bytesMax);
  if (decoded.ok || decoded.code !== 'PROTOCOL_MALFORMED') return decoded;
  const other = decodeKnownFields(frame, map({ type: text(bytesMax) }), bytesMax);
  const isUnknown = other.ok && schema(other.value) === schema({ type: '' });
  return isUnknown ? refuse('PROTOCOL_UNKNOWN_FRAME', 'the type of the frame is unknown') : decoded;
}
