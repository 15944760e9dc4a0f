// Defines the body of each kind of record in a first log. A body is a deterministic CBOR map with its own version.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor } from '../encoding/cbor.ts';
import type { Result } from '../encoding/result.ts';
import { bytes, lines, map, oneOf, type SchemaType, text, uint } from '../encoding/schema.ts';
import {
  DISPLAY_NAME_BYTES_MAX,
  FILE_BYTES_MAX,
  FILE_NAME_BYTES_MAX,
  MEDIA_TYPE_BYTES_MAX,
  MESSAGE_TEXT_BYTES_MAX,
  POOL_NAME_BYTES_MAX,
  RECORD_BODY_BYTES_MAX,
} from '../limits.ts';
import type { RecordKind } from './record.ts';

const v = oneOf(1);

export const bodySchemas = {
  text: map({ v, text: lines(MESSAGE_TEXT_BYTES_MAX) }),
  /** Offers a file with its properties, and the Merkle root that every block is verified against. */
  file: map({
    v,
    hash: oneOf('sha256'),
    root: bytes(32),
    size: uint(FILE_BYTES_MAX),
    type: text(MEDIA_TYPE_BYTES_MAX),
    name: text(FILE_NAME_BYTES_MAX),
  }),
  /** Sets a person's display name and colour (hue in degrees). */
  profile: map({ v, name: text(DISPLAY_NAME_BYTES_MAX), hue: uint(359) }),
  /** Sets the pool's name. */
  pool: map({ v, name: text(POOL_NAME_BYTES_MAX) }),
} as const;

export type TextBody = SchemaType<typeof bodySchemas.text>;
export type FileBody = SchemaType<typeof bodySchemas.file>;
export type ProfileBody = SchemaType<typeof bodySchemas.profile>;
export type PoolBody = SchemaType<typeof bodySchemas.pool>;
export interface RecordBodies {
  readonly text: TextBody;
  readonly file: FileBody;
  readonly profile: ProfileBody;
  readonly pool: PoolBody;
}

export function decodeRecordBody<K extends RecordKind>(
  kind: K,
  body: Bytes,
): Result<RecordBodies[K]> {
  const schema = bodySchemas[kind] as unknown as (value: unknown) => string | undefined;
  return decodeCbor<RecordBodies[K]>(body, schema, RECORD_BODY_BYTES_MAX);
}
