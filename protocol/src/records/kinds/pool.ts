// Declares the record kinds for a pool's settings, and the kinds that decide how other records are read.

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
  /** Changes one of the pool's settings. Only owners may write this record. */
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
   * Says that the device rewrote the records with the ids `from` as consecutive records of another log. `to` is
   * [incarnation of that log, seq of the first rewritten record].
   */
  moved: {
    ...LOG_STRUCTURE,
    body: map({ v, from: array(id, MOVED_RECORDS_MAX, 1), to: tuple(bytes(16), uint()) }),
    isState: true,
  },
  /**
   * Carries signed headers that prove misbehaviour by the device `signer`: two headers for the same log position, or
   * one header that names another author.
   */
  report: {
    ...BOOKKEEPING,
    // An owner must not be able to delete a report against themselves.
    isLasting: true,
    body: map({ v, signer: id, records: array(bytesUpTo(RECORD_HEADER_BYTES_MAX + 64), 2, 1) }),
    isState: true,
  },
  /**
   * Decides about records beyond the log ends that a removal has set. Each item of `logs` is [device, incarnation,
   * count, last]. The records up to that point become valid, or with `keeps: 0` are hidden as written by a thief.
   */
  ruling: {
    ...LOG_STRUCTURE,
    isSent: true,
    body: map({ v, keeps: on, logs: array(deviceLogEndSchema, RULING_LOGS_MAX, 1) }),
    isState: true,
  },
  /**
   * A device writes `closed` as its last record. The device's other logs end where `logs` says, and logs that are not
   * listed are invalid.
   */
  closed: {
    ...LOG_STRUCTURE,
    afterRemoval: 'ignored',
    body: map({ v, logs: array(logEndSchema, CLOSED_LOGS_MAX) }),
    isState: true,
  },
} as const;
