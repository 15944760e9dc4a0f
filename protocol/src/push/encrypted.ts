// What a `push` record seals for the nodes, so that the members of the pool do not learn it (docs/internals/protocol/push.md).

import { type Bytes, concatBytes, utf8 } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import type { Result } from '../encoding/result.ts';
import { array, bytes, map, type Schema, type SchemaType, text } from '../encoding/schema.ts';
import { PUSH_ENDPOINT_BYTES_MAX, PUSH_IGNORED_MAX } from '../limits.ts';
import { quietHoursSchema } from './wishes.ts';

/** Of a user's id, in the list of ignored people. */
export const IGNORED_ID_BYTES = 8;

/** Where a browser is woken, and its time zone. */
export const pushAddressSchema = map({
  endpoint: text(PUSH_ENDPOINT_BYTES_MAX, 'required'),
  zone: text(64, 'required'),
});
export type PushAddress = SchemaType<typeof pushAddressSchema>;

/** When and by whom a person does not want to be woken. */
export const pushRulesSchema = map(
  { ignored: array(bytes(IGNORED_ID_BYTES), PUSH_IGNORED_MAX) },
  { quiet: quietHoursSchema },
);
export type PushRules = SchemaType<typeof pushRulesSchema>;

const PADDED_BYTES = { address: 1152, rules: 640 } as const;
type Part = keyof typeof PADDED_BYTES;

/** The HPKE info. `owner` is the device of an address, or the user of rules: a copy opens nowhere else. */
export function pushEncryptionInfo(part: Part, pool: Bytes, owner: Bytes): Bytes {
  return concatBytes(utf8(`rockpool/push-${part}/v1\0`), pool, owner);
}

/** Has one length for each part, which would else tell the browser's maker or the number of ignored people. */
export function encodePushPart(part: Part, value: PushAddress | PushRules): Bytes {
  const padded = new Uint8Array(PADDED_BYTES[part]);
  const encoded = encodeCbor(value);
  padded.set([encoded.length >> 8, encoded.length & 0xff]);
  padded.set(encoded, 2);
  return padded;
}

export function decodePushPart<T>(padded: Bytes, schema: Schema<T>): Result<T> {
  const length = (padded[0] ?? 0) * 256 + (padded[1] ?? 0);
  return decodeCbor(padded.subarray(2, 2 + length), schema, PADDED_BYTES.address);
}
