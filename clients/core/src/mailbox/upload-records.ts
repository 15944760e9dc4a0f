// [BOX-11] [BOX-12] Uploads the records that another device lacks and the namespace does not have.

import { encodeCbor, toHex, type WireRecord } from '@rockpool/protocol';
import {
  MAILBOX_ITEM_LIFE_MAX_MS,
  MAILBOX_ITEM_SPAN_MAX,
  MAILBOX_ITEMS_PER_PUT_MAX,
} from '@rockpool/protocol/limits';
import { mergeRanges, type Range, rangesWithout } from '@rockpool/protocol/mailbox';
import type { OpenPool } from '../pool/open-pool.ts';
import { hasContent } from '../pool/rules/keeping.ts';
import { DAY_MS } from '../pool/rules/rules.ts';
import { logIdOf, positionsIn, type StoredRecord, shownTime } from '../records/logs/device-log.ts';
import { isExpiringRelation, parentMessageOf } from '../records/logs/expiring-relations.ts';
import type { Layer } from './forms.ts';
import type { OpenKey } from './key-reader.ts';
import { FOR_ALL } from './key-rules.ts';
import type { Keys } from './keys.ts';
import { FEW_MEMBERS, ITEM_LIFE_SHARE_MIN, RECORD_ITEM_BYTES, RECORD_PUT_BYTES } from './limits.ts';
import type { Namespace, NewItem } from './namespace.ts';
import type { Need, Needs } from './needs.ts';
import type { Source, StreamIndex } from './stream-index.ts';
import type { PoolCounts, UploadCounts } from './upload-counts.ts';

export interface UploadDeps {
  readonly openPool: OpenPool;
  readonly namespace: Namespace;
  readonly keys: Keys;
  readonly index: StreamIndex;
  readonly needs: Needs;
  readonly counts: PoolCounts;
}

type RecordDeps = Omit<UploadDeps, 'needs'> & { readonly needs: Pick<Needs, 'of' | 'isOwn'> };

/** A run is a sequence of consecutive records that becomes one item. */
interface Run {
  readonly logKey: string;
  readonly layer: Layer;
  readonly before: number;
  readonly records: readonly StoredRecord[];
}

/** A record needs about this many bytes in addition to its body. */
const RECORD_OVERHEAD_BYTES = 400;
const HOUR_MS = 3_600_000;

/** Returns how long the mailbox may keep what was written at `writtenMs`: 30 days, or until the pool's retention limit. */
export function lifeOf(
  { rules, deps }: OpenPool,
  writtenMs: number,
  maxMs = MAILBOX_ITEM_LIFE_MAX_MS,
): number {
  const { keptDays } = rules.current;
  const leftMs = keptDays === 0 ? Infinity : writtenMs + keptDays * DAY_MS - deps.session.nowMs();
  return Math.floor(Math.min(maxMs, leftMs));
}

/**
 * [BKP-4] Returns the time by which the backup applies a retention limit to an item with these records: that of the
 * oldest message, rounded up to the hour. Returns 0 if none of the records can expire.
 */
export async function writtenMsOf(
  openPool: OpenPool,
  records: readonly StoredRecord[],
): Promise<number> {
  const expiring = records.filter((it) => it.wire.body !== undefined && expires(it));
  const messages = await Promise.all(expiring.map((it) => messageOfRecord(openPool, it)));
  const oldestMs = Math.min(...messages.map((it) => shownTime(it).ms));
  return messages.length > 0 ? Math.ceil(oldestMs / HOUR_MS) * HOUR_MS : 0;
}

export class RecordUploader {
  readonly #deps: RecordDeps;
  readonly #counts: UploadCounts;
  /** Maps a log key to the ranges that this device cannot or need not upload with their bodies. */
  readonly #skipped = new Map<string, readonly Range[]>();

  constructor(deps: RecordDeps) {
    this.#deps = deps;
    this.#counts = deps.counts.records;
  }

  /** Call this when a status or the members have changed, because skipped records may then be needed. */
  reconsider(): void {
    this.#skipped.clear();
  }

  /** Resets the daily limit on repeated uploads. Call this when earlier uploads were deleted on purpose, not lost. */
  forgetUploads(): void {
    this.#counts.clear();
  }

  /** Records that a reader could not decrypt the items of the log. */
  distrust(logKey: string): void {
    for (const layer of ['whole', 'headers']) this.#counts.distrust(`${layer}/${logKey}`);
  }

  /**
   * Makes one request for the logs that `isAmong` selects. Resolves with the records that were uploaded with bodies, or
   * with undefined if nothing was due.
   */
  async uploadSome(
    isAmong: (logKey: string) => boolean,
  ): Promise<readonly StoredRecord[] | undefined> {
    const { openPool, namespace, keys, index } = this.#deps;
    const stored = [...openPool.logs.logs()].map(({ key }) => key);
    const logKeys = [...new Set([...stored, ...openPool.logs.logsWithLoose()])].filter(isAmong);
    const runs: Run[] = [];
    let bytes = 0;
    for (const logKey of logKeys) {
      if (bytes >= RECORD_PUT_BYTES || runs.length >= MAILBOX_ITEMS_PER_PUT_MAX) break;
      const run = await this.#nextRun(logKey);
      if (run !== undefined) runs.push(run);
      bytes += run?.records.reduce((sum, record) => sum + sizeOf(record), 0) ?? 0;
    }
    if (runs.length === 0) return undefined;
    const encrypted = await Promise.all(runs.map((run) => this.#encrypt(run)));
    keys.checkEncryption(encrypted.map(({ key }) => key));
    await namespace.put(encrypted.map(({ item }) => item));
    await index.update();
    for (const run of runs) this.#counts.add(`${run.layer}/${run.logKey}`, rangeOf(run));
    return runs.flatMap(({ layer, records }) => (layer === 'whole' ? records : []));
  }

  /** Returns the newest records that are due. The newest records matter most, and a new message must not wait behind history. */
  async #nextRun(logKey: string): Promise<Run | undefined> {
    const { openPool, namespace, needs } = this.#deps;
    const { logs } = openPool;
    // [BOX-20] A removed author's unconfirmed records are uploaded too, so that those who may rule on them see them.
    // This is safe, because readers do not store such records.
    const awaiting = logs.ends.removalEndOf(logKey) ? logs.unconfirmed.awaitingRuling() : [];
    const length = awaiting.find(([key]) => key === logKey)?.[1] ?? logs.confirmedLength(logKey);
    const loose = logs.confirmedLooseOf(logKey).map((record) => rangeOf({ records: [record] }));
    const reach = loose.at(-1)?.[1] ?? length;
    const lacking = (await needs.of(logKey, reach)).filter(({ from }) => from < reach);
    if (lacking.length === 0) return undefined;
    const unneeded: Range = [0, Math.min(...lacking.map(({ from }) => from))];
    const stored: readonly Range[] = [[0, length], ...mergeRanges(loose)];
    const needed = stored.flatMap((range) => rangesWithout(range, [unneeded]));
    for (;;) {
      const missing = this.#missing(logKey, 'whole', needed).flatMap((it) =>
        rangesWithout(it, this.#skipped.get(logKey) ?? []),
      );
      const records = await this.#newestOf(logKey, missing);
      if (records.length === 0) break;
      const befores = await Promise.all(records.map((record) => this.#beforeFor(record, lacking)));
      const before = befores.at(-1);
      const same = records.slice(befores.findLastIndex((it) => it !== before) + 1);
      if (before !== undefined)
        return { logKey, layer: 'whole', before, records: await this.#expiringTogether(same) };
      const [from, to] = rangeOf({ records: same });
      // In a backup, everything before an expired record is skipped too. Otherwise each sync run would read every
      // record that has ever expired.
      const isPast = namespace.isBackup && same.some((it) => openPool.keeping.isExpired(it));
      const skipped = [...(this.#skipped.get(logKey) ?? []), [isPast ? 0 : from, to] as const];
      this.#skipped.set(logKey, mergeRanges(skipped));
    }
    if (this.#awaitsMoreJoins(logKey)) return undefined;
    const records = await this.#newestOf(logKey, this.#missing(logKey, 'headers', needed));
    return records.length === 0
      ? undefined
      : { logKey, layer: 'headers', before: FOR_ALL, records };
  }

  /**
   * [BKP-9] Whenever a member joins from whom the history is hidden, all record headers must be uploaded again under a
   * new key. In a backup that waits until no such member has joined for a day, so that several share one copy.
   */
  #awaitsMoreJoins(logKey: string): boolean {
    const { openPool, namespace, keys, needs } = this.#deps;
    if (!namespace.isBackup || needs.isOwn(logKey) || openPool.members.all().size <= FEW_MEMBERS)
      return false;
    // An owner does not wait under a retention limit. Once it sends the limit, the server hides the expired items, and
    // their headers must have been uploaded separately by then.
    if (openPool.isOwner && this.#hasTimeLimit) return false;
    return openPool.deps.session.nowMs() < keys.rules.lastLateJoinMs + DAY_MS;
  }

  #missing(logKey: string, layer: Layer, needed: readonly Range[]): readonly Range[] {
    const { openPool, index, keys, needs } = this.#deps;
    // For this device's own logs, only its own account's uploads count. Another member's copy may be invalid, and the
    // author must be sure before showing a message as uploaded.
    const isTrusted = ({ stream }: Source) =>
      !needs.isOwn(logKey) || toHex(stream.account) === openPool.userId;
    const hasHeaders = (source: Source) =>
      keys.rules.hasSameAudience(source.key.statement, FOR_ALL) &&
      (source.layer === 'headers' || !this.#hasTimeLimit);
    const sources = index.ofLog(logKey).filter(isTrusted);
    const listed = sources.filter((it) =>
      layer === 'whole' ? it.layer === 'whole' : hasHeaders(it),
    );
    const ranges = listed.flatMap(({ stream }) => stream.ranges);
    return needed.flatMap((range) => this.#counts.missing(`${layer}/${logKey}`, range, ranges));
  }

  get #hasTimeLimit(): boolean {
    return this.#deps.openPool.rules.current.keptDays > 0;
  }

  /** Returns as many records from the end of the given ranges as fit into an item. */
  async #newestOf(logKey: string, ranges: readonly Range[]): Promise<readonly StoredRecord[]> {
    const [from, to] = ranges.at(-1) ?? [0, 0];
    if (from === to) return [];
    const { logs } = this.#deps.openPool;
    const start = Math.max(from, to - MAILBOX_ITEM_SPAN_MAX);
    const records = logs.looseAt([logKey, start])
      ? await logs.reader.readAt(positionsIn(logKey, start, to))
      : await logs.reader.read(logKey, start, to);
    let bytes = 0;
    const full = records.findLastIndex((record) => {
      bytes += sizeOf(record);
      return bytes >= RECORD_ITEM_BYTES;
    });
    return records.slice(Math.max(0, full));
  }

  /**
   * Returns the newest of the given records that expire at about the same time. Only those can share an item, because
   * the whole item is deleted when its first message expires.
   */
  async #expiringTogether(records: readonly StoredRecord[]): Promise<readonly StoredRecord[]> {
    if (!this.#hasTimeLimit) return records;
    const lives = await Promise.all(records.map((record) => this.#lifeOfBody(record)));
    let [shortest, longest] = [Infinity, 0];
    const apart = lives.findLastIndex((lifeMs) => {
      if (lifeMs === undefined) return false;
      [shortest, longest] = [Math.min(shortest, lifeMs), Math.max(longest, lifeMs)];
      return shortest < ITEM_LIFE_SHARE_MIN * longest;
    });
    return records.slice(apart + 1);
  }

  /** Returns undefined if the record has no body that a retention limit deletes. */
  async #lifeOfBody(record: StoredRecord): Promise<number | undefined> {
    if (record.wire.body === undefined || !expires(record)) return undefined;
    const { openPool, namespace } = this.#deps;
    const { ms } = (await messageOfRecord(openPool, record)).header;
    return Math.max(1, lifeOf(openPool, ms, namespace.isBackup ? Infinity : undefined));
  }

  /**
   * [BOX-9] Returns the `before` to pass to `forEncryption`, which keeps the record's body from members who may not see
   * it. Returns undefined if only the record's header should be uploaded.
   */
  async #beforeFor(record: StoredRecord, lacking: readonly Need[]): Promise<number | undefined> {
    const { openPool, namespace, keys, needs } = this.#deps;
    const { header, wire, logKey } = record;
    // If this device lacks the body, it leaves the upload to a device that has it. It does upload the bare record if
    // the body is gone for good, because it was retracted or its author has deleted it.
    const isGone =
      needs.isOwn(logKey) && !namespace.isBackup
        ? openPool.logs.isDeleted(record)
        : openPool.logs.showsRetraction(record);
    if (wire.body === undefined && !isGone) return undefined;
    if (wire.body !== undefined && expires(record) && lifeOf(openPool, header.ms) <= 0)
      return undefined;
    if (!keys.rules.hasLateMembers) return FOR_ALL;
    const edited = await messageOfRecord(openPool, record);
    const before = Math.min(keys.rules.beforeFor(header), keys.rules.beforeFor(edited.header));
    const isNeeded = lacking.some(
      ({ user, from }) => from <= header.seq && keys.rules.admits(user, before),
    );
    return isNeeded && keys.rules.admits(openPool.userId, before) ? before : undefined;
  }

  async #encrypt(run: Run): Promise<{ readonly key: OpenKey; readonly item: NewItem }> {
    const { logKey, layer, before, records } = run;
    const { openPool, namespace, keys } = this.#deps;
    const key = await keys.forEncryption(before);
    const [from, to] = rangeOf(run);
    const place = {
      kind: 'records',
      name: await key.cipher.nameOf([layer, ...logIdOf(logKey), 0]),
      from,
      to,
    } as const;
    const isLeftOut = (record: StoredRecord) =>
      layer === 'headers' && (hasContent(record) || (this.#hasTimeLimit && expires(record)));
    const wires = records.map(
      (it): WireRecord => (isLeftOut(it) ? { record: it.wire.record } : it.wire),
    );
    const withBodies = records.filter((it) => !isLeftOut(it));
    const lives = await Promise.all(withBodies.map((it) => this.#lifeOfBody(it)));
    const writtenMs = namespace.isBackup ? await writtenMsOf(openPool, withBodies) : 0;
    const lifeMs = Math.min(MAILBOX_ITEM_LIFE_MAX_MS, ...lives.filter((it) => it !== undefined));
    return {
      key,
      item: {
        ...place,
        lifeMs,
        writtenMs,
        data: await key.cipher.encrypt(place, [encodeCbor(wires)]),
      },
    };
  }
}

/**
 * Returns the message that an edit or a preview belongs to, or else the record itself. Edits and previews expire and
 * are hidden together with their message.
 */
async function messageOfRecord({ logs }: OpenPool, record: StoredRecord): Promise<StoredRecord> {
  const whole = parentMessageOf(record);
  return (whole && (await logs.reader.find(whole))) || record;
}

/** Returns whether the pool's retention limit deletes the record's body. */
function expires(record: StoredRecord): boolean {
  return hasContent(record) || isExpiringRelation(record);
}

function sizeOf({ wire }: StoredRecord): number {
  return RECORD_OVERHEAD_BYTES + (wire.body?.length ?? 0);
}

function rangeOf({ records }: Pick<Run, 'records'>): Range {
  const from = records[0]?.header.seq ?? 0;
  return [from, from + records.length];
}
