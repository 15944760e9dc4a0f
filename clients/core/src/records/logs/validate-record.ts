// Checks whether a record may be the next record of its log. The functions are pure; the caller verifies the signature.

import {
  type AnyHeader,
  type Bytes,
  decodeRecordBody,
  equalBytes,
  type Result,
  recordContent,
  recordHash,
  refuse,
  type SignedRecord,
  type WireRecord,
} from '@rockpool/protocol';
import type { DeviceLog } from './device-log.ts';
import type { End } from './log-ends.ts';

/** What the pool's verified chain says about a record's author. */
export interface RecordContext {
  readonly pool: Bytes;
  /** Returns the hash of the pool's chain entry with this seq, or undefined if the entry is not stored here. */
  headAt(seq: number): Bytes | undefined;
  /**
   * Returns the seq of the chain entry with which the device's user joined, or undefined if no member is known to own
   * the device.
   */
  joinedSeq(device: Bytes): number | undefined;
  /** For a log without a known end: returns true if the device was allowed to write a record at this time. */
  mayGrow(device: Bytes, timeMs: number): boolean;
  /** Returns where the log ends, or undefined while it may grow. Records beyond the end are hidden and not passed on. */
  endOf(logKey: string): End | undefined;
}

/** After a `RECORD_CHAIN` refusal the record may become valid, once the missing chain entries or records have arrived. */
export function validateRecord(
  signed: SignedRecord<AnyHeader>,
  wire: WireRecord,
  log: DeviceLog,
  context: RecordContext,
): Result<undefined> {
  const { header } = signed;
  if (!equalBytes(header.pool, context.pool)) {
    return refuse('RECORD_FOREIGN', 'the record was written for another pool');
  }
  if (header.seq !== log.length || !equalBytes(header.previous, log.head)) {
    return refuse(
      'RECORD_CHAIN',
      `the record does not continue the log, whose next seq is ${log.length}`,
    );
  }
  if (header.poolSeq < log.poolSeq) {
    return refuse(
      'RECORD_FOREIGN',
      'the record refers to an older pool link than the record before it',
    );
  }
  return validateInPool(signed, wire, log.key, context);
}

/** Checks everything about a record except its position in the log. */
export function validateInPool(
  signed: SignedRecord<AnyHeader>,
  wire: WireRecord,
  logKey: string,
  context: RecordContext,
): Result<undefined> {
  const { header } = signed;
  const end = context.endOf(logKey);
  const isLast = (id: Bytes) => (end?.among ?? []).some((it) => equalBytes(it, id));
  if (end !== undefined && (header.seq >= end.count || isLast(header.previous))) {
    return refuse('RECORD_FOREIGN', 'the log ended before this record');
  }
  if (end?.count === header.seq + 1) {
    const id = recordHash(signed.headerBytes);
    if (!equalBytes(id, end.id) && !isLast(id))
      return refuse('RECORD_FOREIGN', 'the log ends with another record');
  }
  const head = context.headAt(header.poolSeq);
  if (head === undefined)
    return refuse('RECORD_CHAIN', 'the record refers to a pool link that is not stored here yet');
  if (!equalBytes(head, header.poolHead)) {
    return refuse('RECORD_FOREIGN', "the record refers to another history of the pool's chain");
  }
  const joined = context.joinedSeq(header.device);
  if (joined === undefined)
    return refuse('RECORD_CHAIN', 'no known member owns the device that wrote the record');
  if (end === undefined && !context.mayGrow(header.device, header.ms)) {
    return refuse('RECORD_FOREIGN', 'the device was shut out, or its owner is no member any more');
  }
  if (joined > header.poolSeq)
    return refuse(
      'RECORD_FOREIGN',
      'the record refers to a pool link from before its author joined',
    );
  return validateBody(signed, wire);
}

/** Salt and body may both be missing. If they are present, they must match the signed hash. */
export function validateBody(
  { header }: SignedRecord<AnyHeader>,
  { salt, body }: WireRecord,
): Result<undefined> {
  if (salt === undefined && body === undefined) return { ok: true, value: undefined };
  if (salt === undefined || body === undefined) {
    return refuse('RECORD_BODY', 'the record has only one of salt and body');
  }
  if (!equalBytes(recordContent(salt, body), header.content)) {
    return refuse('RECORD_BODY', 'the content of the record does not match the signed hash');
  }
  // The body of a second-log record is not decoded, because second logs also carry records that only newer versions can
  // read.
  if (header.flags !== undefined) return { ok: true, value: undefined };
  const decoded = decodeRecordBody(header.kind, body);
  return decoded.ok ? { ok: true, value: undefined } : refuse('RECORD_BODY', decoded.detail);
}
