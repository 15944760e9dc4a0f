// [WEL-2] Selects a pool's standing records: those that stay in force, such as names, pictures and settings. A device
// that has none of the pool's logs yet needs them to show the pool correctly and to notify its members.

import { toHex, type WireRecord } from '@rockpool/protocol';
import { kindPropertiesOf } from '@rockpool/protocol/conversation';
import {
  deviceOf,
  type Position,
  positionOf,
  type StoredRecord,
} from '../records/logs/device-log.ts';
import { secondBodyOf } from '../records/logs/second-body.ts';
import { compareKeys, keyOf } from '../records/timeline.ts';
import { LINKING_HEADERS_MAX } from './limits.ts';
import type { OpenPool } from './open-pool.ts';

export function isStanding({ header }: StoredRecord): boolean {
  return kindPropertiesOf(header).standingRank !== undefined;
}

/**
 * Returns the records that stay in force, the most important first. The list may be cut off anywhere: the remaining
 * records still take effect when they are passed to `PoolSync.receive`.
 */
export async function standingRecords(openPool: OpenPool): Promise<readonly WireRecord[]> {
  return (await storedStandingRecords(openPool)).map(({ wire }) => wire);
}

export async function storedStandingRecords(openPool: OpenPool): Promise<readonly StoredRecord[]> {
  const { logs, authors } = openPool;
  const loose = logs.logsWithLoose().flatMap((logKey) => logs.looseOf(logKey));
  const all = [...(await logs.reader.readState()), ...loose]
    .filter((it) => isStanding(it) && it.wire.body && !logs.isUnconfirmed(positionOf(it)))
    .sort((a, b) => settingSortKey(b) - settingSortKey(a) || compareKeys(keyOf(b), keyOf(a)));
  const newest = [...Map.groupBy(all, (it) => subjectOf(openPool, it))].flatMap(
    ([subject, records]) => (subject === undefined ? [] : records.slice(0, 1)),
  );
  const rankOf = ({ header }: StoredRecord) => kindPropertiesOf(header).standingRank ?? 0;
  const isCurrent = (record: StoredRecord) => {
    const { kind } = record.header;
    return (
      kind === 'setting' || kind === 'pool' || authors.isMember(authors.authorOf(record) ?? '')
    );
  };
  newest.sort((a, b) => Number(isCurrent(b)) - Number(isCurrent(a)) || rankOf(a) - rankOf(b));
  const chosen = await Promise.all(newest.map((it) => recordToPassOn(openPool, positionOf(it))));
  const linked = await withLinkingHeaders(
    openPool,
    chosen.filter((it) => it !== undefined),
  );
  return withoutOverruled(linked, newest);
}

/** Returns a sort key that orders settings by the chain entry that they cite, which takes priority over their time. */
function settingSortKey({ header }: StoredRecord): number {
  return header.kind === 'setting' ? header.poolSeq : -1;
}

/**
 * Returns a key for what a record sets, such as one user's name. Of the records with the same key, only the newest
 * counts. Returns undefined for a record that has no effect.
 */
function subjectOf({ authors, members }: OpenPool, record: StoredRecord): string | undefined {
  const { kind } = record.header;
  const [body, user] = [secondBodyOf(record), authors.authorOf(record)];
  // Every setting gets its own key, because replaced settings still say what has expired, and from whom the history is
  // hidden.
  if (kind === 'setting') return authors.isByOwner(record) ? toHex(record.id) : undefined;
  if (kind === 'pool') return kind;
  if (kind === 'profile' || kind === 'alias') return `${kind} ${user}`;
  if (body?.kind === 'name') return `${kind} ${user} ${toHex(body.of)}`;
  if (body?.kind === 'picture' && body.of !== 'pool') return `${kind} ${user} ${body.of}`;
  if (kind === 'picture') return authors.isByOwner(record) ? kind : undefined;
  const device = members.newestId(deviceOf(record.logKey));
  const hasEnded = !members.mayWrite(device) || members.device(device)?.revocation !== undefined;
  return hasEnded ? undefined : `${kind} ${device}`;
}

/**
 * Strips the body of a setting if a newer setting with the same key is missing from `kept`, because the receiver would
 * take the old value for the current one. `all` has the newest record first.
 */
function withoutOverruled(kept: readonly StoredRecord[], all: readonly StoredRecord[]) {
  const ids = new Set(kept.map(({ id }) => toHex(id)));
  const [brokenKeys, overruled] = [new Set<string>(), new Set<string>()];
  for (const record of all) {
    const body = secondBodyOf(record);
    if (body?.kind !== 'setting') continue;
    if (!ids.has(toHex(record.id))) brokenKeys.add(body.key);
    if (brokenKeys.has(body.key)) overruled.add(toHex(record.id));
  }
  return kept.map((it) => (overruled.has(toHex(it.id)) ? withoutBody(it) : it));
}

/** [CLI-40] Resolves with the record at this position, with a verified signature, unless the record is unconfirmed. */
export async function recordToPassOn(
  { logs }: OpenPool,
  [logKey, seq]: Position,
): Promise<StoredRecord | undefined> {
  if (logs.isUnconfirmed([logKey, seq])) return undefined;
  return logs.looseAt([logKey, seq]) ?? (await logs.reader.read(logKey, seq, seq + 1))[0];
}

/**
 * [CLI-22] In a log that a removal has ended, a receiver accepts a loose record only if it can follow the hashes from
 * the log's end back to that record. So this function puts the headers in between before each such record. The record
 * is left out if those headers are too many, or are not stored here.
 */
export async function withLinkingHeaders(
  openPool: OpenPool,
  records: readonly StoredRecord[],
): Promise<readonly StoredRecord[]> {
  const byId = new Map(records.map((it) => [toHex(it.id), it]));
  const linked: StoredRecord[] = [];
  /** For each log key, the lowest seq that is already in the result. */
  const starts = new Map<string, number>();
  let remaining = LINKING_HEADERS_MAX;
  for (const record of records) {
    const [logKey, seq] = positionOf(record);
    const start = starts.get(logKey) ?? openPool.chainEnds.endOf(logKey)?.count;
    if (start === undefined) linked.push(record);
    if (start === undefined || seq >= start || start - seq - 1 > remaining) continue;
    const loose = openPool.logs.confirmedLooseOf(logKey);
    const between = [
      ...(await openPool.logs.reader.read(logKey, seq, start)),
      ...loose.filter(({ header }) => seq <= header.seq && header.seq < start),
    ];
    if (between.length !== start - seq) continue;
    linked.push(...between.reverse().map((it) => byId.get(toHex(it.id)) ?? withoutBody(it)));
    remaining -= between.length - 1;
    starts.set(logKey, seq);
  }
  return linked;
}

function withoutBody(record: StoredRecord): StoredRecord {
  return { ...record, wire: { record: record.wire.record } };
}
