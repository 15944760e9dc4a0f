// Declares the record kinds that members need to send each other pushes.

import { bytes, bytesUpTo, map, oneOf, uint } from '../../encoding/schema.ts';
import { PUSH_ENCRYPTED_BYTES_MAX } from '../../limits.ts';
import { id, v } from './kind.ts';
import { BOOKKEEPING } from './meaning.ts';

const encrypted = bytesUpTo(PUSH_ENCRYPTED_BYTES_MAX, 1);
export const notifyLevelSchema = oneOf('all', 'mentions', 'none');

export const NOTIFICATIONS_KINDS = {
  /**
   * Gives the person's notification settings as of `version`, and the push address of the device that writes the
   * record. `service` is a prefix of the hash of the key to which `rules` and `address` are encrypted.
   */
  push: {
    ...BOOKKEEPING,
    standingRank: 7,
    body: map(
      { v, service: bytes(8), version: uint(), rules: encrypted },
      {
        level: notifyLevelSchema,
        target: map({ address: encrypted, key: bytes(65), auth: bytes(16) }),
      },
    ),
    isState: true,
  },
  /** Browsers up to release 0.5.0 wrote this record after their `push` record. The kind is still decoded, but has no effect. */
  pushRecords: { ...BOOKKEEPING, standingRank: 8, body: map({ v, push: id }), isState: true },
} as const;
