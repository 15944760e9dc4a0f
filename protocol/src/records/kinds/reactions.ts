// Declares the record kind for reactions to messages.

import { map, text } from '../../encoding/schema.ts';
import { REACTION_BYTES_MAX } from '../../limits.ts';
import { id, on, v } from './kind.ts';
import { RESPONSE } from './meaning.ts';

export const REACTIONS_KINDS = {
  /** A message has at most one reaction per person and emoji. */
  reaction: {
    ...RESPONSE,
    counted: 'always',
    body: map({ v, of: id, emoji: text(REACTION_BYTES_MAX, 'required'), on }),
    isRelation: true,
  },
} as const;
