// The rules of a pool, and the records that say how other records are read.

import { deviceLogEndSchema, logEndSchema } from '../../chain/statements.ts';
import { array, bytes, bytesUpTo, lines, map, text, tuple, uint } from '../../encoding/schema.ts';
import {
  CLOSED_LOGS_MAX,
  MOVED_RECORDS_MAX,
  RECORD_HEADER_BYTES_MAX,
  RULING_LOGS_MAX,
  SETTING_KEY_BYTES_MAX,
  SETTING_VALUE_BYTES_MAX,
} from '../../limits.ts';
import { id, on, v } from './kind.ts';
import { BOOKKEEPING, CHANGE, LOG_STRUCTURE } from './meaning.ts';

export const POOL_KINDS = {
  /** What the pool allows, by owners. */
  setting: {
    ...CHANGE,
    counted: 'never',
    beyondGap: 'stays',
    isNeededForWhispers: true,
    standingRank: 1,
    body: map({
      v,
      key: text(SETTING_KEY_BYTES_MAX, 'required'),
      value: lines(SETTING_VALUE_BYTES_MAX),
    }),
    isState: true,
  },
  /**
   * The device wrote the records with the ids `from` again, as consecutive records of its log `to`: [incarnation, seq
   * of the first].
   */
  moved: {
    ...LOG_STRUCTURE,
    body: map({ v, from: array(id, MOVED_RECORDS_MAX, 1), to: tuple(bytes(16), uint()) }),
    isState: true,
  },
  /** Signed headers that prove a fault of the device `signer`: two for one place, or one that names another author. */
  report: {
    ...BOOKKEEPING,
    // An owner must not be able to delete a report against themselves.
    isLasting: true,
    body: map({ v, signer: id, records: array(bytesUpTo(RECORD_HEADER_BYTES_MAX + 64), 2, 1) }),
    isState: true,
  },
  /**
   * What becomes of records beyond the ends that a removal gave these logs, each [device, incarnation, count, last]. They
   * count up to there, or with `keeps: 0` are hidden as a thief's.
   */
  ruling: {
    ...LOG_STRUCTURE,
    isSent: true,
    body: map({ v, keeps: on, logs: array(deviceLogEndSchema, RULING_LOGS_MAX, 1) }),
    isState: true,
  },
  /** The last record of a device. Its other logs end as named here; those that are not named do not count. */
  closed: {
    ...LOG_STRUCTURE,
    afterRemoval: 'ignored',
    body: map({ v, logs: array(logEndSchema, CLOSED_LOGS_MAX) }),
    isState: true,
  },
} as const;
