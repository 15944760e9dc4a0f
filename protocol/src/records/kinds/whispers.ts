// Declares the record kinds for whispers, which are messages for one member. ../whisper.ts defines their content.

import { bytes, bytesUpTo, map } from '../../encoding/schema.ts';
import { RECORD_BODY_BYTES_MAX } from '../../limits.ts';
import { WHISPER_SLOT_BYTES, WHISPER_SLOTS } from '../whisper.ts';
import { v } from './kind.ts';
import { BOOKKEEPING, MESSAGE } from './meaning.ts';

const forOneMember = map({
  v,
  slots: bytes(WHISPER_SLOTS * WHISPER_SLOT_BYTES),
  sealed: bytesUpTo(RECORD_BODY_BYTES_MAX),
});

export const WHISPERS_KINDS = {
  /** Carries a text or file that is encrypted for one member. */
  whisper: { ...MESSAGE, tag: 'file', body: forOneMember, isContent: true },
  /** Carries the wrapped keys of earlier whispers, for devices that one member has added since. */
  grant: {
    ...BOOKKEEPING,
    isNeededForWhispers: true,
    tag: 'file',
    body: forOneMember,
    isContent: true,
  },
  /** Carries the key of one whisper, wrapped for the recipient's person key. */
  personGrant: {
    ...BOOKKEEPING,
    tag: 'file',
    body: map({ v, tag: bytes(16), slot: bytes(WHISPER_SLOT_BYTES) }),
    isContent: true,
  },
} as const;
