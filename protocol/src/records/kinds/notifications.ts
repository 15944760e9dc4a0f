// What members need to wake each other.

import { bytes, bytesUpTo, map, oneOf, uint } from '../../encoding/schema.ts';
import { PUSH_ENCRYPTED_BYTES_MAX } from '../../limits.ts';
import { id, v } from './kind.ts';
import { BOOKKEEPING } from './meaning.ts';

const encrypted = bytesUpTo(PUSH_ENCRYPTED_BYTES_MAX, 1);
export const notifyLevelSchema = oneOf('all', 'mentions', 'none');

export const NOTIFICATIONS_KINDS = {
  /**
   * What the person wants to be told of, as of `version`, and where the device that writes it can be woken. `service`
   * is the beginning of the hash of the key to which `rules` and `address` are sealed.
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
  /** Reads the record that browsers up to release 0.5.0 stored after their `push`. It has no effect. */
  pushRecords: { ...BOOKKEEPING, standingRank: 8, body: map({ v, push: id }), isState: true },
} as const;
