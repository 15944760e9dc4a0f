// Calls that ring. Each is stored as a text message, so it is delivered, counted, hidden and deleted like any message.

import { map, oneOf, uint } from '../../encoding/schema.ts';
import { CALL_SECONDS_MAX } from '../../limits.ts';
import { id, v } from './kind.ts';
import { RESPONSE } from './meaning.ts';

export const RINGING_KINDS = {
  /** What a person has done about the call that the text `of` stands for. */
  ring: {
    ...RESPONSE,
    counted: 'never',
    body: map({ v, of: id, step: oneOf('started', 'ended', 'accepted', 'declined') }),
    isRelation: true,
  },
  /** For how long the writer's device was in that call with somebody else. */
  ringTime: {
    ...RESPONSE,
    counted: 'never',
    body: map({ v, of: id, seconds: uint(CALL_SECONDS_MAX) }),
    isRelation: true,
  },
} as const;
