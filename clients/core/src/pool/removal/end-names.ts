// [POOL-21] Reads the names of logs in version 1 of `pool.end`. Its entries have no field for the device, and a device keeps its
// incarnations when it renews its keys. So the logs of a member have names that mix both.

import { type Bytes, type LogEnd, NO_RECORD, toHex } from '@rockpool/protocol';
import { logIdOf } from '../../records/logs/device-log.ts';
import type { End } from '../../records/logs/log-ends.ts';

/** The incarnation XOR the first bytes of the device's id. */
export function mixedName(logKey: string): Bytes {
  const [device, incarnation] = logIdOf(logKey);
  return incarnation.map((byte, at) => byte ^ (device[at] ?? 0));
}

/**
 * Reads the entries by name (hex), also the copies that releases from 0.3.0 to 0.5.0 signed for 0.2.0. A copy repeats an earlier
 * entry's last record, and gets a count of 0. It is not skipped, because its author began a new log after joining again.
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
