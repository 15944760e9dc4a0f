// [BKP-10] Fetches the newest messages and their authors' names first, so that they appear in a time that does not
// depend on the length of the history.

import { isOfSecondLog, type WireRecord } from '@rockpool/protocol';
import type { Range } from '@rockpool/protocol/mailbox';
import { deviceOf } from '../../records/logs/device-log.ts';
import { type LogSlice, recordsIn } from '../fetch-records.ts';
import { endOf } from '../namespace.ts';
import type { Components } from './components.ts';
import {
  FIRST_RECORDS,
  LONG_HISTORY_RECORDS,
  NEWEST_AT_ONCE_DEVICES,
  NEWEST_DEVICES,
  NEWEST_RECORDS,
} from './limits.ts';

/** Unreadable records are skipped here. The full fetch that follows requests them again, and reports the failure. */
export async function fetchNewest(components: Components): Promise<void> {
  const logs = components.fetcher.shortLogs().map((logKey) => endsOf(components, logKey));
  if (logs.reduce((sum, { lacking }) => sum + lacking, 0) <= LONG_HISTORY_RECORDS) return;
  logs.sort((a, b) => b.writtenMs - a.writtenMs);
  const devices = [...Map.groupBy(logs, ({ device }) => device).values()].slice(0, NEWEST_DEVICES);
  while (devices.length > 0) {
    const some = devices.splice(0, NEWEST_AT_ONCE_DEVICES).flat();
    const pages: (readonly WireRecord[])[] = [];
    for await (const { slice, items } of components.namespace.readSlices(
      some.flatMap(({ ends }) => ends),
    )) {
      const [from, to] = slice.range;
      const opened = items.map(
        async (it) =>
          (await recordsIn(it, slice))?.slice(Math.max(0, from - it.from), to - it.from) ?? [],
      );
      pages.push((await Promise.all(opened)).flat());
    }
    // Second logs go first, because their settings, deletions and edits affect how messages are shown.
    const isSecond = ([first]: readonly WireRecord[]) =>
      first && isOfSecondLog(first.record) ? 1 : 0;
    for (const page of pages.sort((a, b) => isSecond(b) - isSecond(a)))
      await components.openPool.peers.sync.receive(page);
    const { scheduler } = components.service;
    if (scheduler.lackingNewest.has(components.openPool))
      await scheduler.afterNewestOfOthers(components.openPool);
  }
}

function endsOf({ openPool: { logs }, index }: Components, logKey: string) {
  const sources = index.ofLog(logKey).filter(({ layer }) => layer === 'whole');
  const stored = logs.log(logKey)?.length ?? 0;
  const listed = Math.max(stored, ...sources.map(({ stream }) => endOf(stream)));
  const end = Math.min(listed, logs.endOf(logKey)?.count ?? listed);
  const newest = Math.max(stored, end - NEWEST_RECORDS);
  const ranges: readonly Range[] = [
    [stored, Math.min(FIRST_RECORDS, newest)],
    [newest, end],
  ];
  return {
    device: deviceOf(logKey),
    lacking: end - stored,
    writtenMs: Math.max(0, ...sources.map(({ stream }) => stream.writtenMs ?? 0)),
    ends: ranges.flatMap((range) => slicesIn({ index }, logKey, range)),
  };
}

/** Returns a slice for each stream that has record bodies in the given range of the log. */
export function slicesIn(
  { index }: Pick<Components, 'index'>,
  logKey: string,
  range: Range,
): readonly LogSlice[] {
  const overlaps = ([from, to]: Range) => Math.max(from, range[0]) < Math.min(to, range[1]);
  return index
    .ofLog(logKey)
    .filter(({ layer, stream }) => layer === 'whole' && stream.ranges.some(overlaps))
    .map((source) => ({ ...source, logKey, range }));
}
