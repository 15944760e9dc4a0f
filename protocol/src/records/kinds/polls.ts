// Polls. The question and its options are a text, so that they are shown, searched, hidden and deleted like any other.

import { array, map, uint } from '../../encoding/schema.ts';
import { id, on, v } from './kind.ts';
import { CHANGE, DETAIL, RESPONSE } from './meaning.ts';

/** Beyond what clients offer, so that they can offer more without a new version of the body. */
const CHOICES_MAX = 64;

export const POLLS_KINDS = {
  /** The text `of` is a poll: a question in its first line, and an option in each further one. */
  poll: { ...DETAIL, body: map({ v, of: id, multiple: on }), isRelation: true, tag: 'poll' },
  /** The options that the person chooses, from 0. None takes the vote back. */
  vote: {
    ...RESPONSE,
    body: map({ v, of: id, choices: array(uint(CHOICES_MAX - 1), CHOICES_MAX) }),
    isRelation: true,
  },
  /** Later votes do not count. By the author of the poll or an owner. */
  pollEnd: { ...CHANGE, body: map({ v, of: id }), isRelation: true },
} as const;
