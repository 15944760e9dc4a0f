// Compares a record of this device that a peer sent back with this device's log. Only the signature of this
// device is evidence; a claim of a peer has no effect.

import { type Bytes, equalBytes } from '@rockpool/protocol';
import type { DeviceLog, StoredRecord } from './device-log.ts';
import type { ReceivedRecord } from './pool-log-deps.ts';

const SIGNATURE_BYTES = 64;

/** Whether this is the stored record, except for its signature. */
export function isStored(stored: StoredRecord, headerBytes: Bytes): boolean {
  const { record } = stored.wire;
  return equalBytes(record.subarray(0, record.length - SIGNATURE_BYTES), headerBytes);
}

/**
 * The first seq at which this device's log differs from that of the others, or the log's length if they only
 * have more records. Undefined if there is no conflict.
 */
export function conflictAt(log: DeviceLog, { signed, stored }: ReceivedRecord): number | undefined {
  const { seq, previous } = signed.header;
  const { length } = log;
  if (seq < length) return stored === undefined ? undefined : seq;
  if (seq > length || equalBytes(previous, log.head)) return length;
  return length > 0 ? length - 1 : undefined;
}
