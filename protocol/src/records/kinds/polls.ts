// Declares the record kinds of polls. A poll's question and options are a text message, so that they are shown,
// searched, hidden and deleted like any other message.

import { array, map, uint } from '../../encoding/schema.ts';
import { id, on, v } from './kind.ts';
import { CHANGE, DETAIL, RESPONSE } from './meaning.ts';

/** This limit is higher than clients allow, so that clients can allow more without a new version of the body. */
const CHOICES_MAX = 64;

export const POLLS_KINDS = {
  /** Marks the text `of` as a poll. The text's first line is the question, and each further line is an option. */
  poll: { ...DETAIL, body: map({ v, of: id, multiple: on }), isRelation: true, tag: 'poll' },
  /** Lists the zero-based indexes of the options that the person chooses. An empty list withdraws the vote. */
  vote: {
    ...RESPONSE,
    body: map({ v, of: id, choices: array(uint(CHOICES_MAX - 1), CHOICES_MAX) }),
    isRelation: true,
  },
  /** Ends the poll, so that later votes do not count. Only the poll's author or an owner may write this record. */
  pollEnd: { ...CHANGE, body: map({ v, of: id }), isRelation: true },
} as const;
