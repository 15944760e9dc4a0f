// [PER-2] [PER-3] [PER-10] The schemas of the data needed for a restore, both in the own pool's backup and in the
// device's local store.

import {
  array,
  type Bytes,
  bytes,
  bytesUpTo,
  concatBytes,
  headSchema,
  map,
  oneOf,
  refSchema,
  type SchemaType,
  sharedValueSchema,
  text,
  tuple,
  USER_DEVICES_MAX,
  uint,
  utf8,
  wireRecordSchema,
} from '@rockpool/protocol';
import { MAILBOX_ITEM_BYTES_MAX, SHARED_SECTION_VALUES_MAX } from '@rockpool/protocol/limits';
import {
  OPENERS_MAX,
  PAIRS_MAX,
  PASSKEY_TRIALS_MAX,
  POOL_PUSHES_MAX,
  STANDING_RECORDS_MAX,
} from './limits.ts';

export function keyringInfo(user: Bytes): Bytes {
  return concatBytes(utf8('rockpool/person-ring/v1\0'), user);
}

const v = oneOf(1);
const [id, point] = [bytes(32), bytes(65)];
const content = bytesUpTo(MAILBOX_ITEM_BYTES_MAX);

export const signedSchema = tuple(content, bytes(64));
export const statementSchema = map({
  v,
  user: id,
  device: id,
  head: headSchema,
  point,
  since: uint(),
  ring: id,
});
export type Statement = SchemaType<typeof statementSchema>;

const assertion = map({
  authData: bytesUpTo(2048),
  clientData: bytesUpTo(4096),
  sig: bytesUpTo(1024),
});
const credential = bytesUpTo(1023);
const opener = map({ credential, point, wrapped: id, check: id }, { assertion });
const openers = array(opener, OPENERS_MAX);
export const pairsSchema = array(map({ priv: id, pub: point }), PAIRS_MAX);
export const keyringSchema = map({
  v,
  slots: array(tuple(bytes(16), bytesUpTo(256)), USER_DEVICES_MAX + OPENERS_MAX + 1),
  older: content,
  openers,
});
export type Keyring = SchemaType<typeof keyringSchema>;

/**
 * The locally stored keys. `own` is the person's current key. `since` is the position in the account's chain at which
 * it was made, and `seq` the position at which it was last known to be valid.
 */
export const rowSchema = map(
  { v, pairs: pairsSchema, openers },
  { own: map({ point, since: uint(), seq: uint() }), isRestoring: oneOf(1), checkedMs: uint() },
);
export type Row = SchemaType<typeof rowSchema>;

export const trialsSchema = map({
  v,
  trials: array(map({ credential, timeMs: uint() }, { opener }), PASSKEY_TRIALS_MAX),
});
export type TrialsRow = SchemaType<typeof trialsSchema>;

const pushSchema = map({
  user: refSchema,
  device: id,
  address: content,
  rules: content,
  body: content,
});

export const savedSchema = map(
  { v, device: id },
  {
    section: tuple(text(32), array(sharedValueSchema, SHARED_SECTION_VALUES_MAX)),
    records: array(wireRecordSchema, STANDING_RECORDS_MAX),
    pushes: array(pushSchema, POOL_PUSHES_MAX),
  },
);
export type Saved = SchemaType<typeof savedSchema>;
