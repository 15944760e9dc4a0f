// Checks whether a record may be the next of its log. Pure; the caller verifies the signature.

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
  /** Hash of the pool's chain link with this seq; undefined if the link is not stored here. */
  headAt(seq: number): Bytes | undefined;
  /** Seq of the link with which the device's owner joined; undefined if no member is known to own the device. */
  joinedSeq(device: Bytes): number | undefined;
  /** Whether a record that the device wrote at that time counts where no end is known. */
  mayGrow(device: Bytes, timeMs: number): boolean;
  /** Where the log ends; undefined while it may grow. What follows is hidden and not passed on. */
  endOf(logKey: string): End | undefined;
}

/** After a `RECORD_CHAIN` refusal the record may become valid, once the missing links or records have arrived. */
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

/** Checks everything about a record but its place in the log. */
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

/** Salt and body may both be missing. If present, they must match the signed hash. */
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
  // Second logs also carry what only newer versions can read.
  if (header.flags !== undefined) return { ok: true, value: undefined };
  const decoded = decodeRecordBody(header.kind, body);
  return decoded.ok ? { ok: true, value: undefined } : refuse('RECORD_BODY', decoded.detail);
}
