// [BKP-2] Defines the contents of the `state` and `deleted` objects, and checks whether an object is intact.

import { crc32 } from 'node:zlib';
import {
  array,
  decodeCbor,
  map,
  oneOf,
  type Schema,
  type SchemaType,
  uint,
} from '@rockpool/protocol';
import { BACKUP_REQUESTS } from '@rockpool/protocol/mailbox';
import { OBJECT_BYTES_MAX, parseName } from './names.ts';

export const stateSchema = map(
  {},
  {
    switch: BACKUP_REQUESTS.switch.request,
    limit: BACKUP_REQUESTS.limit.request,
    /** [BKP-18] This flag is separate from the owner's switch, because restoring the cluster can bring an ended pool back. */
    ended: oneOf(0, 1),
  },
);
export type State = SchemaType<typeof stateSchema>;
export const deletedSchema = array(uint(), OBJECT_BYTES_MAX);

/**
 * The `state` and `deleted` objects that version 0.5.0 stored have no checksum, so they are checked only against their
 * schema.
 */
export function isIntact(name: string, data: Uint8Array): boolean {
  const { facts, note, crc } = parseName(name) ?? {};
  if (facts) return facts.bytes === data.length && facts.crc === crc32(data);
  if (crc !== undefined) return crc === crc32(data);
  const schema: Schema<unknown> = note === 'state' ? stateSchema : deletedSchema;
  return note !== undefined && decodeCbor(data, schema, OBJECT_BYTES_MAX).ok;
}
