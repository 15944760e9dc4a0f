// [POOL-21] Reads the log names in version 1 of `pool.end`, which has no field for a log's device. A log's random id
// (its incarnation) is not enough as a name, because it stays the same when the device gets new keys and a new id. So
// the name mixes the device id with the incarnation.

import { type Bytes, type LogEnd, NO_RECORD, toHex } from '@rockpool/protocol';
import { logIdOf } from '../../records/logs/device-log.ts';
import type { End } from '../../records/logs/log-ends.ts';

/** Returns the log's incarnation XORed with the first bytes of the device's id. */
export function mixedName(logKey: string): Bytes {
  const [device, incarnation] = logIdOf(logKey);
  return incarnation.map((byte, at) => byte ^ (device[at] ?? 0));
}

/**
 * Groups the log ends by name (hex). For compatibility with 0.2.0, releases 0.3.0 to 0.5.0 also listed duplicates,
 * which name the same last record as an earlier end. A duplicate becomes an empty end instead of being skipped, because
 * its author began a new log after joining again.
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
