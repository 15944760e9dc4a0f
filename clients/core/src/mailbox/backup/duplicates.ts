// [BKP-17] Drops the duplicate streams that new members on release 0.4.0 stored for each log. These streams repeat what
// the log's author has uploaded.

import type { SerialQueue } from '@rockpool/async/serial-queue';
import { encodeCbor, toHex } from '@rockpool/protocol';
import { rangesWithout } from '@rockpool/protocol/mailbox';
import { deviceOf } from '../../records/logs/device-log.ts';
import { type LogSlice, recordsIn } from '../fetch-records.ts';
import { endOf, type Stream, UNLISTED } from '../namespace.ts';
import type { Source } from '../stream-index.ts';
import type { Components } from './components.ts';
import { DUPLICATES_AT_ONCE } from './limits.ts';

/**
 * `spare` is a suspected duplicate that this device is allowed to drop. `survivors` are the streams that would remain:
 * those that the log's author uploaded, which cover the same records and are readable by the same members.
 */
type Candidate = readonly [spare: LogSlice, ...survivors: LogSlice[]];

/**
 * Only the copy that the log's author uploaded is ever kept, so two devices cannot each drop the copy that the other
 * relies on. Streams are dropped in small batches, because the app on a phone may be open for only seconds.
 */
export async function dropDuplicates(components: Components, writes: SerialQueue): Promise<void> {
  const { openPool, namespace, index } = components;
  // Nothing is dropped under a retention limit, because the surviving stream may expire first.
  if (openPool.rules.current.keptDays > 0) return;
  const found = index.logKeys().flatMap((logKey) => candidatesOf(components, logKey));
  // The loop below ends at the first batch without a real duplicate. It starts at a random candidate, so that the same
  // false candidates do not stop every run.
  const [start = 0] = openPool.deps.platform.random.bytes(1);
  found.push(...found.splice(0, Math.floor((found.length * start) / 256)));
  while (found.length > 0) {
    const proven = await confirmedDuplicates(components, found.splice(0, DUPLICATES_AT_ONCE));
    if (proven.length === 0) return;
    await writes.run(async () => {
      // A retraction may have moved an item from the surviving stream into the duplicate in the meantime.
      const isUnchanged = ({ stream }: LogSlice) =>
        isSame(stream, namespace.streams.get(stream.id));
      await namespace.drop(proven.filter((it) => it.every(isUnchanged)).map(([spare]) => spare));
      await index.update();
    });
  }
}

/** Versions are compared too, because a listing that starts from scratch creates new objects for the same streams. */
function isSame(stream: Stream, now: Stream | undefined): boolean {
  return now === stream || (stream.version !== UNLISTED && now?.version === stream.version);
}

function candidatesOf({ openPool, index, keys }: Components, logKey: string): readonly Candidate[] {
  const author = openPool.authors.userOf(deviceOf(logKey));
  const accountOf = ({ stream }: Source) => toHex(stream.account);
  const all = index.ofLog(logKey);
  return all.flatMap((spare): Candidate[] => {
    if (accountOf(spare) === author || !(openPool.isOwner || accountOf(spare) === openPool.userId))
      return [];
    const survivors = all.filter(
      (it) =>
        accountOf(it) === author &&
        it.layer === spare.layer &&
        keys.rules.hasSameAudience(it.key.statement, spare.key.statement.before),
    );
    const ranges = survivors.flatMap(({ stream }) => stream.ranges);
    if (spare.stream.ranges.some((it) => rangesWithout(it, ranges).length > 0)) return [];
    const range = [spare.stream.ranges[0]?.[0] ?? 0, endOf(spare.stream)] as const;
    const sliceOf = (it: Source) => ({ ...it, logKey, range });
    return [[sliceOf(spare), ...survivors.map(sliceOf)]];
  });
}

/** Returns the candidates whose surviving streams have returned every record of the duplicate, with the same body. */
async function confirmedDuplicates({ namespace }: Components, candidates: readonly Candidate[]) {
  const read = new Map<string, Set<string>>();
  for await (const { slice, items } of namespace.readSlices(candidates.flat())) {
    const records = read.get(slice.stream.id) ?? new Set();
    for (const item of items)
      for (const wire of (await recordsIn(item, slice)) ?? []) records.add(toHex(encodeCbor(wire)));
    read.set(slice.stream.id, records);
  }
  return candidates.filter(([{ stream }, ...survivors]) => {
    const records = [...(read.get(stream.id) ?? [])];
    const count = stream.ranges.reduce((sum, [from, to]) => sum + to - from, 0);
    const isKept = (record: string) => survivors.some((it) => read.get(it.stream.id)?.has(record));
    return records.length === count && records.every(isKept);
  });
}
