// Reads the row of a pool's unread messages, and the counts that releases up to 0.2.0 stored instead.

import {
  array,
  type Bytes,
  decodeCbor,
  encodeCbor,
  map,
  oneOf,
  type Schema,
  text,
  tuple,
  uint,
} from '@rockpool/protocol';
import type { StorePort } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import { RECORD_LOGS_MAX } from '../../records/limits.ts';
import { entryId, positionOfEntry } from '../../records/logs/entry-id.ts';
import { type Runs, withRun } from './runs.ts';

/** If a log has more runs than this, the oldest runs count as read after a restart. Each whisper is a separate run. */
const RUNS_MAX = 10_000;
const ROW_BYTES_MAX = 16 * 1024 * 1024;
const runsSchema = array(tuple(uint(), uint()), RUNS_MAX);
const logsSchema = array(tuple(text(128), runsSchema), 2 * RECORD_LOGS_MAX);
const rowSchema = map(
  { v: oneOf(1), logs: logsSchema },
  { readHere: logsSchema, reused: logsSchema },
);
const absentSchema = map({ v: oneOf(1), logs: logsSchema });
const totalSchema = map({ v: oneOf(1), unread: uint() });
/** Each tuple has a log key, the log's unread count, and the seq after its newest unread entry. */
const countsSchema = array(tuple(text(128), uint(), uint()), RECORD_LOGS_MAX);

type RunsByLog = readonly (readonly [logKey: string, runs: Runs])[];

/** The unread counts that releases up to 0.2.0 stored. Release 0.1.0 stored only the total. */
export interface LegacyUnreadCounts {
  readonly total: number;
  readonly byLog: readonly (readonly [logKey: string, count: number, end: number])[];
}

export async function loadUnread(store: StorePort, pool: Bytes) {
  const read = async <T>(key: string, schema: Schema<T>) => {
    const row = await store.get(key);
    const decoded = row && decodeCbor(row, schema, ROW_BYTES_MAX);
    return decoded?.ok ? decoded.value : undefined;
  };
  const [row, absent, counted, byLog = []] = await Promise.all([
    read(rowKeys.unreadRuns(pool), rowSchema),
    read(rowKeys.absentRuns(pool), absentSchema),
    read(rowKeys.pool(pool), totalSchema),
    read(rowKeys.unread(pool), countsSchema),
  ]);
  const former: LegacyUnreadCounts | undefined = counted && { total: counted.unread, byLog };
  const sorted = (logs: RunsByLog = []): RunsByLog =>
    logs.map(([key, runs]) => [key, runs.reduce(withRun, [])]);
  return {
    logs: sorted(row?.logs),
    readHere: sorted(row?.readHere),
    reused: sorted(row?.reused),
    absent: sorted(absent?.logs),
    former,
  };
}

/**
 * `logs` are the unread positions, and `readHere` the positions read on this device. The schema's `reused` field, for
 * positions whose record was moved away, was written only by release 0.3.0.
 */
export function unreadRow(logs: RunsByLog, readHere: RunsByLog): Bytes {
  const limited = (all: RunsByLog) =>
    all.filter(([, runs]) => runs.length > 0).map(([key, runs]) => [key, runs.slice(-RUNS_MAX)]);
  return encodeCbor({ v: 1, logs: limited(logs), readHere: limited(readHere) });
}

/** Returns undefined if there is nothing to store. */
export function absentRow(logs: RunsByLog): Bytes | undefined {
  return logs.length === 0 ? undefined : encodeCbor({ v: 1, logs });
}

/**
 * Works out which entries were unread from the counts that releases up to 0.2.0 stored. Each log's count is assigned to
 * its newest entries, and the rest of the total to the newest remaining entries. `updates` has entry ids, oldest first.
 */
export function countedEntries(
  { total, byLog }: LegacyUnreadCounts,
  updates: readonly string[],
): string[] {
  const places = updates.map(positionOfEntry);
  const counted = new Set(
    byLog.flatMap(([logKey, count, end]) => {
      const seqs = places.filter(([key, seq]) => key === logKey && seq < end).map(([, seq]) => seq);
      return last(seqs, count).map((seq) => entryId(logKey, seq));
    }),
  );
  const rest = total - byLog.reduce((sum, [, count]) => sum + count, 0);
  const others = updates.filter((id) => !counted.has(id));
  return [...counted, ...last(others, rest)];
}

function last<T>(items: readonly T[], count: number): readonly T[] {
  return count > 0 ? items.slice(-count) : [];
}
