// Declares the record kinds that add details to a message, edit it or delete it.

import { array, lines, map } from '../../encoding/schema.ts';
import { MESSAGE_TEXT_BYTES_MAX, POOL_MEMBERS_MAX } from '../../limits.ts';
import { id, v } from './kind.ts';
import { DETAIL, REVISION } from './meaning.ts';

export const MESSAGES_KINDS = {
  /** The message `of` is a reply to the message `to`. */
  reply: { ...DETAIL, body: map({ v, of: id, to: id }), isRelation: true },
  /** Replaces the text of the message `of`. The edit is valid only if it comes from that message's author. */
  edit: {
    ...REVISION,
    hasReceipts: true,
    body: map({ v, of: id, text: lines(MESSAGE_TEXT_BYTES_MAX) }),
    isRelation: true,
    isContent: true,
  },
  /** Lists the users who are notified of the message `of`, whichever names its text contains. */
  mention: {
    ...DETAIL,
    body: map({ v, of: id, users: array(id, POOL_MEMBERS_MAX) }),
    isRelation: true,
  },
  /** Marks the message `of` as forwarded from somebody else. */
  forwarded: { ...DETAIL, body: map({ v, of: id }), isRelation: true },
  /** Deletes the body of the record `of` on every device. Only that record's author or an owner may retract it. */
  retract: {
    ...REVISION,
    isLasting: true,
    isNeededForWhispers: true,
    tag: 'open',
    body: map({ v, of: id }),
  },
} as const;
