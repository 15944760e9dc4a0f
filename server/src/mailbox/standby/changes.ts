// [STBY-4] Defines a standby's requests to the active mailbox, and the changes that come in the answers.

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

/**
 * An answer ends with the first change that takes it past this size, so that a slow connection still shows progress
 * before the timeout.
 */
export const ANSWER_BYTES = 1024 * 1024;
export const KEYS_PER_PAGE = 4096;
/** The active mailbox keeps a request open for this long while nothing changes. */
export const FOLLOW_WAIT_MS = 25_000;

const key = bytesUpTo(128);
const keys = array(key, KEYS_PER_PAGE);
const flag = oneOf(0, 1);
/** A change without `data` deletes its row, block or object. */
const content = { data: bytesUpTo(OBJECT_BYTES_MAX) };

const changeSchema = union('type', {
  /** A `rows` change is one LevelDB batch. */
  rows: map(
    { type: oneOf('rows'), rows: array(map({ key }, content), Infinity) },
    { position: positionSchema },
  ),
  block: map({ type: oneOf('block'), id: uint() }, content),
  object: map({ type: oneOf('object'), name: text(1024) }, content),
});
export type Change = SchemaType<typeof changeSchema>;

/** A page lists all keys that the standby has from `from` (inclusive) to `to` (exclusive). */
const pageSchema = map({ from: key, to: key, keys });
export type Page = SchemaType<typeof pageSchema>;

/** Each request of a session acknowledges the previous answer. A request without `session` begins a new session. */
export const followSchema = map(
  { id: text(36), term: uint(), position: positionSchema, isWhole: flag },
  /** `isComparing` means that the standby is busy comparing, so the active mailbox must not hold the request open. */
  { session: uint(), page: pageSchema, isComparing: oneOf(1) },
);
export type FollowRequest = SchemaType<typeof followSchema>;

export const followAnswerSchema = map(
  {
    session: uint(),
    changes: array(changeSchema, Infinity),
    /** The replication position that a standby with a complete copy reaches by applying `changes`. */
    position: positionSchema,
    hasMore: flag,
    isInStep: flag,
    /** Counts the items and objects of the active mailbox. */
    count: uint(),
  },
  {
    /**
     * The result of comparing the standby's keys with those of the active mailbox, up to the key `next`. In that range
     * the active mailbox has `items` items, and lacks the keys in `surplus`.
     */
    compared: map({ next: key, items: uint(), surplus: keys }),
    /** Asks the standby for a new comparison, which brings back data that the active mailbox has lost. */
    compareAgain: oneOf(1),
  },
);
export type FollowAnswer = SchemaType<typeof followAnswerSchema>;

/** A stored row includes the bytes of its item if they have been read. */
const storedRowSchema = map({ key, payload: content.data }, content);
export type StoredRow = SchemaType<typeof storedRowSchema>;

/**
 * [STBY-9] A standby offers the rows that only it has to the active mailbox. The answer names the rows whose bytes are
 * `wanted`, and the `unwanted` ones, which the standby deletes. The active mailbox has all the other rows.
 */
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
