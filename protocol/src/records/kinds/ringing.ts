// Calls that ring. Each is stored as a text message, so it is delivered, counted, hidden and deleted like any message.

import { map, oneOf } from '../../encoding/shape.ts';
import { id, v } from './kind.ts';

export const RINGING_KINDS = {
  /** What a person has done about the call that the text `of` stands for. */
  ring: {
    body: map({ v, of: id, step: oneOf('started', 'ended', 'accepted', 'declined') }),
    isNote: true,
  },
} as const;
