// Declares the record kinds for read receipts.

import { array, bytes, map, tuple, uint } from '../../encoding/schema.ts';
import { SEEN_LOGS_MAX } from '../../limits.ts';
import { id, v } from './kind.ts';
import { BOOKKEEPING } from './meaning.ts';

export const RECEIPTS_KINDS = {
  /** The person has seen the message `of`, with its edits so far. */
  acknowledge: { ...BOOKKEEPING, body: map({ v, of: id }), isRelation: true, isState: true },
  /** The person has seen the listed first logs up to the given lengths. Each item is [device, incarnation, length]. */
  seen: {
    ...BOOKKEEPING,
    body: map({ v, upTo: array(tuple(id, bytes(16), uint()), SEEN_LOGS_MAX, 1) }),
  },
} as const;
