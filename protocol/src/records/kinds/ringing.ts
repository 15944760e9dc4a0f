// Declares the record kinds for calls that ring. Such a call is stored as a text message, so it is delivered, counted,
// hidden and deleted like any message.

import { map, oneOf, uint } from '../../encoding/schema.ts';
import { CALL_SECONDS_MAX } from '../../limits.ts';
import { id, v } from './kind.ts';
import { RESPONSE } from './meaning.ts';

export const RINGING_KINDS = {
  /** Says what a person has done about the call that the text `of` stands for. */
  ring: {
    ...RESPONSE,
    counted: 'never',
    body: map({ v, of: id, step: oneOf('started', 'ended', 'accepted', 'declined') }),
    isRelation: true,
  },
  /** Says for how long the writing device was in the call `of` with somebody else. */
  ringTime: {
    ...RESPONSE,
    counted: 'never',
    body: map({ v, of: id, seconds: uint(CALL_SECONDS_MAX) }),
    isRelation: true,
  },
} as const;
