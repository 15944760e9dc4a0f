// [STBY-4] What a standby asks the active mailbox, and the changes that it gets.

import {
  array,
  bytesUpTo,
  map,
  oneOf,
  type SchemaType,
  text,
  uint,
  union,
} from '@rockpool/protocol';
import { positionSchema } from '../../node-messages/mailbox-heartbeat.ts';
import { OBJECT_BYTES_MAX } from '../backup/names.ts';

/** An answer ends with the change that passes this size, so that a slow link still shows progress in time. */
export const ANSWER_BYTES = 1024 * 1024;
export const KEYS_PER_PAGE = 4096;
/** The active mailbox holds a request this long while nothing changes. */
export const FOLLOW_WAIT_MS = 25_000;

const key = bytesUpTo(128);
const keys = array(key, KEYS_PER_PAGE);
const flag = oneOf(0, 1);
/** A change without `data` deletes its row, block or object. */
const content = { data: bytesUpTo(OBJECT_BYTES_MAX) };

const changeSchema = union('type', {
  /** One batch of LevelDB. */
  rows: map(
    { type: oneOf('rows'), rows: array(map({ key }, content), Infinity) },
    { position: positionSchema },
  ),
  block: map({ type: oneOf('block'), id: uint() }, content),
  object: map({ type: oneOf('object'), name: text(1024) }, content),
});
export type Change = SchemaType<typeof changeSchema>;

/** All keys that the standby has from `from` up to `to`, without that. */
const pageSchema = map({ from: key, to: key, keys });
export type Page = SchemaType<typeof pageSchema>;

/** Each request of a session acknowledges the answer before it. One without `session` begins a new one. */
export const followSchema = map(
  { id: text(36), term: uint(), position: positionSchema, isWhole: flag },
  /** `isComparing`: the standby has more to do, so the answer does not wait for a change. */
  { session: uint(), page: pageSchema, isComparing: oneOf(1) },
);
export type Follow = SchemaType<typeof followSchema>;

export const followAnswerSchema = map(
  {
    session: uint(),
    changes: array(changeSchema, Infinity),
    /** That of a whole copy after these changes. */
    position: positionSchema,
    hasMore: flag,
    isInStep: flag,
    /** Items and objects. */
    count: uint(),
  },
  {
    /** The page is compared up to `next`. The active mailbox has `items` there, and lacks those in `surplus`. */
    compared: map({ next: key, items: uint(), surplus: keys }),
    /** The active mailbox has lost something, which a comparison brings back. */
    compareAgain: oneOf(1),
  },
);
export type FollowAnswer = SchemaType<typeof followAnswerSchema>;

/** A row, with the bytes of its item if they are read. */
const storedRowSchema = map({ key, payload: content.data }, content);
export type StoredRow = SchemaType<typeof storedRowSchema>;

/** [STBY-9] A standby's surplus. What the answer does not name, the active mailbox has now. */
export const offerSchema = array(storedRowSchema, KEYS_PER_PAGE);
export const offerAnswerSchema = map({ wanted: keys, unwanted: keys });
export type OfferAnswer = SchemaType<typeof offerAnswerSchema>;

export function bytesOfRow({ payload, data }: StoredRow): number {
  return 128 + payload.length + (data?.length ?? 0);
}

export function bytesOf(change: Change): number {
  const parts = change.type === 'rows' ? change.rows : [change];
  return parts.reduce((sum, { data }) => sum + 64 + (data?.length ?? 0), 0);
}
