// [PER-2] [PER-3] [PER-10] What a device keeps in the backup of its person's own pool, and in its store.

import {
  array,
  type Bytes,
  bytes,
  bytesUpTo,
  concatBytes,
  headShape,
  map,
  oneOf,
  refShape,
  type ShapeType,
  sharedValueShape,
  text,
  tuple,
  USER_DEVICES_MAX,
  uint,
  utf8,
  wireRecordShape,
} from '@rockpool/protocol';
import { MAILBOX_ITEM_BYTES_MAX, SHARED_SECTION_VALUES_MAX } from '@rockpool/protocol/limits';
import {
  OPENERS_MAX,
  PAIRS_MAX,
  POOL_PUSHES_MAX,
  STANDING_RECORDS_MAX,
  TRIALS_MAX,
} from './limits.ts';

export function keyringInfo(user: Bytes): Bytes {
  return concatBytes(utf8('rockpool/person-ring/v1\0'), user);
}

const v = oneOf(1);
const [id, point] = [bytes(32), bytes(65)];
const content = bytesUpTo(MAILBOX_ITEM_BYTES_MAX);

export const signedShape = tuple(content, bytes(64));
export const statementShape = map({
  v,
  user: id,
  device: id,
  head: headShape,
  point,
  since: uint(),
  ring: id,
});
export type Statement = ShapeType<typeof statementShape>;

const assertion = map({
  authData: bytesUpTo(2048),
  clientData: bytesUpTo(4096),
  sig: bytesUpTo(1024),
});
const credential = bytesUpTo(1023);
const opener = map({ credential, point, wrapped: id, check: id }, { assertion });
const openers = array(opener, OPENERS_MAX);
export const pairsShape = array(map({ priv: id, pub: point }), PAIRS_MAX);
export const keyringShape = map({
  v,
  slots: array(tuple(bytes(16), bytesUpTo(256)), USER_DEVICES_MAX + OPENERS_MAX + 1),
  older: content,
  openers,
});
export type Keyring = ShapeType<typeof keyringShape>;

/** `own` is the key in use, with the seqs at which it was made and at which it last counted. */
export const rowShape = map(
  { v, pairs: pairsShape, openers },
  { own: map({ point, since: uint(), seq: uint() }), isRestoring: oneOf(1), checkedMs: uint() },
);
export type Row = ShapeType<typeof rowShape>;

export const trialsShape = map({
  v,
  trials: array(map({ credential, timeMs: uint() }, { opener }), TRIALS_MAX),
});
export type TrialsRow = ShapeType<typeof trialsShape>;

const pushShape = map({
  user: refShape,
  device: id,
  address: content,
  rules: content,
  body: content,
});

export const savedShape = map(
  { v, device: id },
  {
    section: tuple(text(32), array(sharedValueShape, SHARED_SECTION_VALUES_MAX)),
    records: array(wireRecordShape, STANDING_RECORDS_MAX),
    pushes: array(pushShape, POOL_PUSHES_MAX),
  },
);
export type Saved = ShapeType<typeof savedShape>;
