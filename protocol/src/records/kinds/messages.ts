// What an author says about a message, and its deletion.

import { array, lines, map } from '../../encoding/schema.ts';
import { MESSAGE_TEXT_BYTES_MAX, POOL_MEMBERS_MAX } from '../../limits.ts';
import { id, v } from './kind.ts';
import { DETAIL, REVISION } from './meaning.ts';

export const MESSAGES_KINDS = {
  /** The record `of` answers the record `to`. */
  reply: { ...DETAIL, body: map({ v, of: id, to: id }), isRelation: true },
  /** A new text. Counts if it comes from the author of `of`. */
  edit: {
    ...REVISION,
    hasReceipts: true,
    body: map({ v, of: id, text: lines(MESSAGE_TEXT_BYTES_MAX) }),
    isRelation: true,
    isContent: true,
  },
  /** Users who are notified of `of`, whatever names its text has. */
  mention: {
    ...DETAIL,
    body: map({ v, of: id, users: array(id, POOL_MEMBERS_MAX) }),
    isRelation: true,
  },
  /** The author of `of` passes on what somebody else has sent. */
  forwarded: { ...DETAIL, body: map({ v, of: id }), isRelation: true },
  /** Deletes the body of `of` on every device. By its author or an owner. */
  retract: {
    ...REVISION,
    isLasting: true,
    isNeededForWhispers: true,
    tag: 'open',
    body: map({ v, of: id }),
  },
} as const;
