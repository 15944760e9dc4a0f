// Detects a rolled-back store, by comparing this device's log with one of its own records that a peer has sent back.
// Only a record that this device signed is evidence; what a peer merely claims is ignored.

import { type Bytes, equalBytes } from '@rockpool/protocol';
import type { DeviceLog, StoredRecord } from './device-log.ts';
import type { ReceivedRecord } from './pool-log-deps.ts';

const SIGNATURE_BYTES = 64;

/** Returns true if the header bytes are those of the stored record. The signatures may differ. */
export function isStored(stored: StoredRecord, headerBytes: Bytes): boolean {
  const { record } = stored.wire;
  return equalBytes(record.subarray(0, record.length - SIGNATURE_BYTES), headerBytes);
}

/**
 * Returns the first seq at which this device's log differs from the other devices' copies, or the log's length if those
 * copies merely have more records. Returns undefined if there is no conflict.
 */
export function conflictAt(log: DeviceLog, { signed, stored }: ReceivedRecord): number | undefined {
  const { seq, previous } = signed.header;
  const { length } = log;
  if (seq < length) return stored === undefined ? undefined : seq;
  if (seq > length || equalBytes(previous, log.head)) return length;
  return length > 0 ? length - 1 : undefined;
}
