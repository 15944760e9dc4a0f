// [POOL-21] Reads the names of logs in version 1 of `pool.end`. The log ends in that version have no field for the
// device, and a device keeps its incarnations when it renews its keys. So a member's logs have names that mix the
// device id and the incarnation.

import { type Bytes, type LogEnd, NO_RECORD, toHex } from '@rockpool/protocol';
import { logIdOf } from '../../records/logs/device-log.ts';
import type { End } from '../../records/logs/log-ends.ts';

/** Returns the log's incarnation XORed with the first bytes of the device's id. */
export function mixedName(logKey: string): Bytes {
  const [device, incarnation] = logIdOf(logKey);
  return incarnation.map((byte, at) => byte ^ (device[at] ?? 0));
}

/**
 * Groups the log ends by name (hex), including the copies that releases from 0.3.0 to 0.5.0 signed for 0.2.0. A copy
 * repeats the last record of an earlier log end, and gets a count of 0. A copy is not skipped, because its author began
 * a new log after joining again.
 */
export function endsByName(entries: readonly LogEnd[]): ReadonlyMap<string, readonly End[]> {
  const lasts = entries.map(([, , last]) => toHex(last));
  const ends = new Map<string, readonly End[]>();
  for (const [at, [name, count, id]] of entries.entries()) {
    const end = lasts.indexOf(toHex(id)) === at ? { count, id } : { count: 0, id: NO_RECORD };
    ends.set(toHex(name), [...(ends.get(toHex(name)) ?? []), end]);
  }
  return ends;
}
