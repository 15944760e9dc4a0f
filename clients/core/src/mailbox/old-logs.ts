// [BOX-22] Keeps small the status in which a device lists its logs for all other devices. Each key renewal starts two
// new logs, so old ones pile up. A status therefore has one total and one digest for all of a person's old logs. A
// reader whose own logs give the same digest knows each log's length from its own copies.

import type { Bytes } from '@rockpool/protocol';
import type { OpenPool } from '../pool/open-pool.ts';
import { type DeviceLog, deviceOf } from '../records/logs/device-log.ts';
import { OLD_LOG_MS, OLD_LOGS_STEP_MS } from './limits.ts';

export interface OldLogs {
  /** The logs are sorted by key, and `length` is the confirmed length. */
  readonly logs: readonly Pick<DeviceLog, 'key' | 'length' | 'head'>[];
  /** The total number of records in `logs`. */
  readonly total: number;
  readonly digest: Bytes;
}

/** Returns the cutoff for a status written at `statusMs`. A log counts as old if its keys expired before the cutoff. */
export function oldBeforeMs(statusMs: number): number {
  return Math.floor((statusMs - OLD_LOG_MS) / OLD_LOGS_STEP_MS) * OLD_LOGS_STEP_MS;
}

/** Returns the old logs that are stored here, keyed by their author's user id (hex). */
export function oldLogsOf(
  { logs, members, authors }: OpenPool,
  beforeMs: number,
  digestOf: (text: string) => Bytes,
): ReadonlyMap<string, OldLogs> {
  const old = [...logs.logs()]
    .filter(({ key }) => (members.device(deviceOf(key))?.entry.expiry ?? Infinity) < beforeMs)
    .map(({ key, head }) => ({ key, head, length: logs.confirmedLength(key) }))
    .filter(({ length }) => length > 0)
    .sort((a, b) => (a.key < b.key ? -1 : 1));
  const byUser = Map.groupBy(old, ({ key }) => authors.userOf(deviceOf(key)) ?? '');
  return new Map(
    [...byUser].map(([user, stored]) => {
      const total = stored.reduce((sum, { length }) => sum + length, 0);
      const digest = digestOf(stored.map(({ key, length }) => `${key} ${length}`).join());
      return [user, { logs: stored, total, digest }];
    }),
  );
}
