// The bodies of the records in second logs. Most say something about another record, which they name by its id.

import { logEndShape } from '../chain/statements.ts';
import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor } from '../encoding/cbor.ts';
import { accept, type Result } from '../encoding/result.ts';
import {
  array,
  bytes,
  bytesUpTo,
  lines,
  map,
  oneOf,
  type Shape,
  type ShapeType,
  text,
  tuple,
  uint,
} from '../encoding/shape.ts';
import {
  BOARD_UPDATE_BYTES_MAX,
  CLOSED_LOGS_MAX,
  FULL_NAME_BYTES_MAX,
  MESSAGE_TEXT_BYTES_MAX,
  MOVED_RECORDS_MAX,
  PICTURE_BYTES_MAX,
  POOL_MEMBERS_MAX,
  PUSH_SEALED_BYTES_MAX,
  REACTION_BYTES_MAX,
  RECORD_BODY_BYTES_MAX,
  RECORD_HEADER_BYTES_MAX,
  RULING_LOGS_MAX,
  SEEN_LOGS_MAX,
  SETTING_KEY_BYTES_MAX,
  SETTING_VALUE_BYTES_MAX,
} from '../limits.ts';
import { WHISPER_SLOT_BYTES, WHISPER_SLOTS } from './whisper.ts';

const v = oneOf(1);
const id = bytes(32);
/** 0 takes back an earlier 1. */
const on = oneOf(0, 1);
const sealed = bytesUpTo(PUSH_SEALED_BYTES_MAX, 1);
const forOneMember = map({
  v,
  slots: bytes(WHISPER_SLOTS * WHISPER_SLOT_BYTES),
  sealed: bytesUpTo(RECORD_BODY_BYTES_MAX),
});
export const notifyLevelShape = oneOf('all', 'mentions', 'none');

export const secondBodyShapes = {
  /** The record `of` answers the record `to`. */
  reply: map({ v, of: id, to: id }),
  /** A new text. Counts if it comes from the author of `of`. */
  edit: map({ v, of: id, text: lines(MESSAGE_TEXT_BYTES_MAX) }),
  /** One per person and emoji. */
  reaction: map({ v, of: id, emoji: text(REACTION_BYTES_MAX, 'required'), on }),
  /** Deletes the body of `of` on every device. By its author or an owner. */
  retract: map({ v, of: id }),
  pin: map({ v, of: id, on }),
  important: map({ v, of: id, on }),
  confirm: map({ v, of: id, on }),
  /** Users who are notified of `of`, whatever names its text has. */
  mention: map({ v, of: id, users: array(id, POOL_MEMBERS_MAX) }),
  /** The person has seen `of`, with its edits so far. */
  acknowledge: map({ v, of: id }),
  /** The person has seen these first logs up to these lengths. */
  seen: map({ v, upTo: array(tuple(id, bytes(16), uint()), SEEN_LOGS_MAX, 1) }),
  /** A text or file for one member; see whisper.ts. */
  whisper: forOneMember,
  /** The keys of earlier whispers, for devices that one member has added since. */
  grant: forOneMember,
  /** Another name of the person in this pool. An empty one removes it. */
  alias: map({ v, name: text(FULL_NAME_BYTES_MAX) }),
  /** The full name where `of`, a record of the same device, has a shortened one. */
  name: map({ v, of: id, name: text(FULL_NAME_BYTES_MAX, 'required') }),
  /** The name of the device that writes it. */
  device: map({ v, name: text(FULL_NAME_BYTES_MAX, 'required') }),
  /**
   * The picture of the person who writes it, as JPEG. An empty one removes it. With `of`, it is the person's picture in
   * this pool only, or the pool's.
   */
  picture: map({ v, image: bytesUpTo(PICTURE_BYTES_MAX) }, { of: oneOf('alias', 'pool') }),
  /**
   * What the person wants to be told of, as of `version`, and where the device that writes it can be woken. `service`
   * is the beginning of the hash of the key to which `rules` and `address` are sealed.
   */
  push: map(
    { v, service: bytes(8), version: uint(), rules: sealed },
    {
      level: notifyLevelShape,
      target: map({ address: sealed, key: bytes(65), auth: bytes(16) }),
    },
  ),
  /** A change of the whiteboard, which only programs that show it read. */
  board: map({ v, update: bytesUpTo(BOARD_UPDATE_BYTES_MAX, 1) }),
  /** What the pool allows, by owners. */
  setting: map({
    v,
    key: text(SETTING_KEY_BYTES_MAX, 'required'),
    value: lines(SETTING_VALUE_BYTES_MAX),
  }),
  /**
   * The device wrote the records with the ids `from` again, as consecutive records of its log `to`: [incarnation, seq
   * of the first].
   */
  moved: map({ v, from: array(id, MOVED_RECORDS_MAX, 1), to: tuple(bytes(16), uint()) }),
  /** Signed headers that prove a fault of the device `signer`: two for one place, or one that names another author. */
  report: map({ v, signer: id, records: array(bytesUpTo(RECORD_HEADER_BYTES_MAX + 64), 2, 1) }),
  /**
   * What becomes of records beyond the ends that a removal gave these logs, each [device, incarnation, count, last]. They
   * count up to there, or with `keeps: 0` are hidden as a thief's.
   */
  ruling: map({ v, keeps: on, logs: array(tuple(id, bytes(16), uint(), id), RULING_LOGS_MAX, 1) }),
  /** The last record of a device. Its other logs end as named here; those that are not named do not count. */
  closed: map({ v, logs: array(logEndShape, CLOSED_LOGS_MAX) }),
} as const;

export type SecondKind = keyof typeof secondBodyShapes;
export type SecondBodies = {
  readonly [K in SecondKind]: ShapeType<(typeof secondBodyShapes)[K]>;
};
/** The body of a known kind, or `unknown` for a kind or body version that a newer version wrote. */
export type SecondBody =
  | { readonly [K in SecondKind]: { readonly kind: K } & SecondBodies[K] }[SecondKind]
  | { readonly kind: 'unknown' };

const withVersion: Shape<{ readonly v: number }> = (value) =>
  typeof value === 'object' && value !== null && 'v' in value && typeof value.v === 'number'
    ? undefined
    : 'has no version';

export function decodeSecondBody(kind: string, body: Bytes): Result<SecondBody> {
  const version = decodeCbor(body, withVersion, RECORD_BODY_BYTES_MAX);
  if (!version.ok) return version;
  if (!isSecondKind(kind) || version.value.v !== 1) return accept({ kind: 'unknown' });
  const shape: Shape<object> = secondBodyShapes[kind];
  const decoded = decodeCbor(body, shape, RECORD_BODY_BYTES_MAX);
  return decoded.ok ? accept({ kind, ...decoded.value } as SecondBody) : decoded;
}

function isSecondKind(kind: string): kind is SecondKind {
  return Object.hasOwn(secondBodyShapes, kind);
}
