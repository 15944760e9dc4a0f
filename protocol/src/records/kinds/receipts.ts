// Read receipts.

import { array, bytes, map, tuple, uint } from '../../encoding/schema.ts';
import { SEEN_LOGS_MAX } from '../../limits.ts';
import { id, v } from './kind.ts';
import { BOOKKEEPING } from './meaning.ts';

export const RECEIPTS_KINDS = {
  /** The person has seen `of`, with its edits so far. */
  acknowledge: { ...BOOKKEEPING, body: map({ v, of: id }), isRelation: true, isState: true },
  /** The person has seen these first logs up to these lengths. */
  seen: {
    ...BOOKKEEPING,
    body: map({ v, upTo: array(tuple(id, bytes(16), uint()), SEEN_LOGS_MAX, 1) }),
  },
} as const;
