// [BKP-17] Drops the streams that repeat what the author of a log has uploaded. Newcomers of 0.4.0 have made one for each log.

import { encodeCbor, toHex } from '@rockpool/protocol';
import { rangesWithout } from '@rockpool/protocol/mailbox';
import { deviceOf } from '../../records/logs/device-log.ts';
import { allItemsOf } from '../box.ts';
import { type LogPart, recordsIn } from '../fetch-records.ts';
import type { Source } from '../stream-index.ts';
import { DUPLICATES_AT_ONCE } from './limits.ts';
import type { Parts } from './parts.ts';

/** Only streams of the author's account survive, and they are never dropped here. So no two devices drop each other's survivor. */
export async function dropDuplicates(parts: Parts): Promise<void> {
  const { room, box, index } = parts;
  // Under a time limit the survivor may end first.
  if (room.rules.current.keptDays > 0) return;
  const found = index.logKeys().flatMap((logKey) => duplicatesOf(parts, logKey));
  const due = found.slice(0, DUPLICATES_AT_ONCE);
  const read = await readRecords(parts, due.flat());
  const proven = due.flatMap(([spare, ...survivors]) => {
    const kept = new Set(survivors.flatMap(({ stream }) => read.get(stream.id) ?? []));
    const records = read.get(spare.stream.id) ?? [];
    const count = spare.stream.ranges.reduce((sum, [from, to]) => sum + to - from, 0);
    const isRepeated = new Set(records).size === count && records.every((it) => kept.has(it));
    return isRepeated ? [spare] : [];
  });
  if (proven.length === 0) return;
  await box.drop(proven);
  await index.update();
}

/** Each is a stream that this device may drop, followed by the author's streams that list its ranges for the same members. */
function duplicatesOf({ room, index, keys }: Parts, logKey: string) {
  const author = room.authors.userOf(deviceOf(logKey));
  const accountOf = ({ stream }: Source) => toHex(stream.account);
  const all = index.ofLog(logKey).map((it) => ({ ...it, ...allItemsOf(it.stream), logKey }));
  return all.flatMap((spare): (readonly [LogPart, ...LogPart[]])[] => {
    if (accountOf(spare) === author || !(room.isOwner || accountOf(spare) === room.userId))
      return [];
    const survivors = all.filter(
      (it) =>
        accountOf(it) === author &&
        it.layer === spare.layer &&
        keys.rules.hasSameAudience(it.key.statement, spare.key.statement.before),
    );
    const ranges = survivors.flatMap(({ stream }) => stream.ranges);
    const isCovered = spare.stream.ranges.every((it) => rangesWithout(it, ranges).length === 0);
    return isCovered ? [[spare, ...survivors]] : [];
  });
}

/** By stream: the records of its items that open, each with its body, in hex. */
async function readRecords({ box }: Parts, all: readonly LogPart[]) {
  const read = new Map<string, string[]>();
  const distinct = new Map(all.map((it) => [it.stream.id, it]));
  for await (const { part, items } of box.readParts([...distinct.values()])) {
    const opened = await Promise.all(items.map((item) => recordsIn(item, part)));
    const records = opened.flatMap((it) => it ?? []).map((wire) => toHex(encodeCbor(wire)));
    read.set(part.stream.id, [...(read.get(part.stream.id) ?? []), ...records]);
  }
  return read;
}
