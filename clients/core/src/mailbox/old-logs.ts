// [BOX-22] Each renewal of keys leaves two logs behind, and every device reads every status. So a status sums up a person's old
// logs in one entry, and a reader that holds the same fills in their lengths itself.

import type { Bytes } from '@rockpool/protocol';
import type { OpenPool } from '../pool/open-pool.ts';
import { type DeviceLog, deviceOf } from '../records/logs/device-log.ts';
import { OLD_LOG_MS, OLD_LOGS_STEP_MS } from './limits.ts';

export interface OldLogs {
  /** In the order of their keys, with their confirmed lengths. */
  readonly logs: readonly Pick<DeviceLog, 'key' | 'length' | 'head'>[];
  /** The number of their records. */
  readonly total: number;
  readonly digest: Bytes;
}

/** The cutoff for a status written at `statusMs`: a log counts as old if its keys expired before it. */
export function oldBeforeMs(statusMs: number): number {
  return Math.floor((statusMs - OLD_LOG_MS) / OLD_LOGS_STEP_MS) * OLD_LOGS_STEP_MS;
}

/** The old logs that are held here, by their person (hex). */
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
