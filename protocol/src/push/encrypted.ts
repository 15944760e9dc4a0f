// Defines the fields of a `push` record that are encrypted for the nodes, so that the pool's members cannot read them
// (docs/internals/protocol/push.md).

import { type Bytes, concatBytes, utf8 } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import type { Result } from '../encoding/result.ts';
import { array, bytes, map, type Schema, type SchemaType, text } from '../encoding/schema.ts';
import { PUSH_ENDPOINT_BYTES_MAX, PUSH_IGNORED_MAX } from '../limits.ts';
import { quietHoursSchema } from './wishes.ts';

/** The list of ignored people stores only this many bytes of each user id. */
export const IGNORED_ID_BYTES = 8;

/** A push address is a browser's Web Push endpoint and its time zone. */
export const pushAddressSchema = map({
  endpoint: text(PUSH_ENDPOINT_BYTES_MAX, 'required'),
  zone: text(64, 'required'),
});
export type PushAddress = SchemaType<typeof pushAddressSchema>;

/** The rules say when and by whom a person does not want to be notified. */
export const pushRulesSchema = map(
  { ignored: array(bytes(IGNORED_ID_BYTES), PUSH_IGNORED_MAX) },
  { quiet: quietHoursSchema },
);
export type PushRules = SchemaType<typeof pushRulesSchema>;

const PADDED_BYTES = { address: 1152, rules: 640 } as const;
type Part = keyof typeof PADDED_BYTES;

/**
 * Returns the HPKE info. `owner` is the device for an address, and the user for rules, so a ciphertext that is copied
 * to another pool or owner does not decrypt.
 */
export function pushEncryptionInfo(part: Part, pool: Bytes, owner: Bytes): Bytes {
  return concatBytes(utf8(`rockpool/push-${part}/v1\0`), pool, owner);
}

/** Pads the value to a fixed length, because its length would reveal the browser's vendor or the number of ignored people. */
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
