// Stores either the first or the second logs of all devices in one pool. The logs' ends are in memory; their records
// and the index are in the store. Stored logs have no gaps, so one number says how much of a log is stored. Calls must
// not overlap.

import { equalBytes, NO_RECORD, type WireRecord } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import { logKeys } from '../../base/store/row-keys.ts';
import type { Row } from '../../base/store/row-writer.ts';
import { HIDDEN_RECORDS_KEPT_MS, RECORDS_PER_READ, RECORDS_PER_SUMMARY } from '../limits.ts';
import {
  type DeviceLog,
  deviceOf,
  emptyLog,
  type Position,
  positionOf,
  positionsIn,
  type StoredRecord,
  setNewest,
} from './device-log.ts';
import { isFarAhead } from './hybrid-clock.ts';
import type { End } from './log-ends.ts';
import { LogSummaries, pageStart, type Summaries, summariesOf } from './log-summaries.ts';
import type { PoolLogDeps } from './pool-log-deps.ts';
import { RecordIndex, tagOf } from './record-index.ts';
import { StoredRecords } from './stored-records.ts';

/** Stores the rows of new records. A caller supplies this function to add other rows to the same batch. */
export type StoreRows = (
  rows: readonly Row[],
  records: readonly StoredRecord[],
) => Promise<unknown>;

export class StoredLogs {
  readonly byKey = new Map<string, DeviceLog>();
  readonly rows: StoredRecords;
  readonly index: RecordIndex;
  /** The key of the log that this device currently writes. */
  ownKey = '';
  /** The log keys in `byKey`, grouped by device id (hex). */
  readonly #keysOf = new Map<string, Set<string>>();
  readonly #summaries: LogSummaries;
  readonly #deps: PoolLogDeps;

  constructor(deps: PoolLogDeps) {
    this.#deps = deps;
    const keys = logKeys(deps.pool, deps.which);
    this.rows = new StoredRecords(deps.platform.store, keys);
    this.index = new RecordIndex(deps.platform.store, keys, deps.which);
    this.#summaries = new LogSummaries(deps.platform.store, keys, deps.which);
  }

  async load(): Promise<void> {
    await this.index.load();
    for (const log of await this.rows.load()) {
      this.#register(log);
      if (log.newest === undefined) await this.#cutAtGap(log);
      if (log.newest !== undefined) this.#advanceClock(log.newest);
    }
  }

  #register(log: DeviceLog): void {
    if (this.byKey.get(log.key) === log) return;
    this.byKey.set(log.key, log);
    const device = deviceOf(log.key);
    this.#keysOf.set(device, (this.#keysOf.get(device) ?? new Set<string>()).add(log.key));
  }

  /** Returns the number of logs of a device (hex id). */
  countOf(device: string): number {
    return this.#keysOf.get(device)?.size ?? 0;
  }

  /** Returns the record at each position, or undefined where no record is stored. */
  async at(positions: readonly Position[]): Promise<readonly (StoredRecord | undefined)[]> {
    const isOlder = ([logKey, seq]: Position) => seq + 1 < (this.byKey.get(logKey)?.length ?? 0);
    const older = (await this.rows.read(positions.filter(isOlder))).values();
    return positions.map((position) => {
      if (isOlder(position)) return older.next().value;
      const newest = this.byKey.get(position[0])?.newest;
      return newest?.header.seq === position[1] ? newest : undefined;
    });
  }

  /** Reads the records of a log from seq `from` up to, but excluding, seq `to`, or fewer if the log is or becomes shorter. */
  async read(log: DeviceLog, from: number, to: number): Promise<readonly StoredRecord[]> {
    const { length, newest } = log;
    if (from >= Math.min(to, length)) return [];
    if (from === newest?.header.seq) return [newest];
    const records = await this.#readChained(log, from, to);
    if (from + records.length === Math.min(to, length)) return records;
    await this.#cutAtGap(log);
    if (log.length === length) throw new Error('the store returned different rows for one key');
    return this.read(log, from, to);
  }

  /** Returns search summaries of the records before seq `to`: as many as one read yields, and none before `from`. */
  async summarize(log: DeviceLog, from: number, to: number): Promise<Summaries> {
    const end = Math.min(to, log.length);
    const stored = await this.#summaries.read(log.key, from, end);
    if (stored !== undefined) return stored;
    const start = Math.max(from, pageStart(end - 1));
    const records = await this.read(log, start, end);
    // A failed write, as in a full store, is harmless: the next search reads the page's records again.
    if (records.length === RECORDS_PER_SUMMARY) {
      await this.write([this.#summaries.rowOf(records)]).catch(
        logOf(this.#deps.platform, 'records').warning('A summary was not stored.'),
      );
    }
    return { from: start, items: summariesOf(records), recordsRead: records.length };
  }

  /** Returns the summary rows for the pages that these records complete. */
  async #summaryRows(records: readonly StoredRecord[]): Promise<readonly Row[]> {
    const rows: Row[] = [];
    for (const { logKey, header } of records) {
      if (pageStart(header.seq + 1) <= header.seq) continue;
      const from = pageStart(header.seq);
      const added = records.filter(
        (it) => it.logKey === logKey && pageStart(it.header.seq) === from,
      );
      const stored = await this.rows.read(positionsIn(logKey, from, header.seq + 1 - added.length));
      const page = [...stored, ...added].filter((record) => record !== undefined);
      const isWhole = page.length === RECORDS_PER_SUMMARY;
      rows.push(isWhole ? this.#summaries.rowOf(page) : this.#summaries.removalOf([logKey, from]));
    }
    return rows;
  }

  /** Reads a range of a log, and stops before the first record that is missing or does not continue its predecessor. */
  async #readChained(log: DeviceLog, from: number, to: number): Promise<readonly StoredRecord[]> {
    const start = Math.max(0, from - 1);
    const linked: StoredRecord[] = [];
    for (const record of await this.rows.read(
      positionsIn(log.key, start, Math.min(to, log.length)),
    )) {
      const before = linked.at(-1);
      if (record === undefined || (before && !equalBytes(record.header.previous, before.id))) break;
      linked.push(record);
    }
    return linked.slice(from - start);
  }

  /**
   * Cuts a log at its first gap after the store was damaged. The records after the gap do not count, and are requested
   * from other devices.
   */
  async #cutAtGap(log: DeviceLog): Promise<void> {
    let length = 0;
    for (let read = RECORDS_PER_READ; read === RECORDS_PER_READ; length += read) {
      read = (await this.#readChained(log, length, length + RECORDS_PER_READ)).length;
    }
    await this.cut(log, length);
    this.#deps.onShortened(log);
    if (this.#indexedLength(log) <= length) return;
    // The rows after the gap stay in the store, so the log will look whole at the next start. Lowering the indexed
    // length makes that start index the log from here, and so find the gap again if it is still there.
    this.index.lengths.set(log.key, length);
    await this.write([this.index.lengthRow(log.key, length)]).catch(
      logOf(this.#deps.platform, 'records').warning('A gap was not noted in the index.'),
    );
  }

  /** Shortens a log to `length` records in memory. The caller must deal with the rows of the later records. */
  async cut(log: DeviceLog, length: number): Promise<void> {
    const [newest] = length === 0 ? [] : await this.rows.read([[log.key, length - 1]]);
    Object.assign(log, { length, newest, head: NO_RECORD, poolSeq: 0 });
    if (newest !== undefined) setNewest(log, newest);
    if (length === 0) {
      this.byKey.delete(log.key);
      this.#keysOf.get(deviceOf(log.key))?.delete(log.key);
    }
    this.#deps.onCut(log.key, length);
  }

  /** Appends records to their logs, in one batch with the rows in `others`. If the batch fails, no log changes. */
  async append(
    records: readonly StoredRecord[],
    others: readonly Row[] = [],
    store?: StoreRows,
  ): Promise<void> {
    await this.#writeWithIndex(
      records,
      [...others, ...records.flatMap((it) => this.rows.rowsOf(it))],
      store,
    );
    for (const record of records) {
      const { device, incarnation } = record.header;
      const log = this.byKey.get(record.logKey) ?? emptyLog(device, incarnation);
      this.#register(log);
      setNewest(log, record);
      this.#advanceClock(record);
    }
  }

  /** Returns a log with records that are not in the index, if there is such a log. */
  unindexed(): DeviceLog | undefined {
    return [...this.byKey.values()].find((log) => this.#indexedLength(log) < log.length);
  }

  /** Adds the next page of a log to the index, and returns the page's records. */
  async indexPage(log: DeviceLog): Promise<readonly StoredRecord[]> {
    const from = this.#indexedLength(log);
    const records = await this.read(log, from, from + RECORDS_PER_READ);
    await this.#writeWithIndex(records, []);
    return records;
  }

  async #writeWithIndex(
    records: readonly StoredRecord[],
    others: readonly Row[],
    store: StoreRows = (rows) => this.write(rows),
  ): Promise<void> {
    const lengths = new Map<string, number>();
    for (const { logKey, header } of records) {
      const length = lengths.get(logKey) ?? this.index.lengths.get(logKey) ?? 0;
      if (header.seq <= length) lengths.set(logKey, header.seq + 1);
    }
    await store(
      [
        ...others,
        ...(await this.#summaryRows(records)),
        ...records.flatMap((record) => this.index.rowsOf(record)),
        ...[...lengths].map(([logKey, length]) => this.index.lengthRow(logKey, length)),
      ],
      records,
    );
    for (const [logKey, length] of lengths) this.index.lengths.set(logKey, length);
  }

  #indexedLength({ key }: DeviceLog): number {
    return this.index.lengths.get(key) ?? 0;
  }

  /** Hides the records beyond the end of a log. Their rows are kept for a while, because the end may be corrected. */
  async hideBeyond(log: DeviceLog, end: End | undefined): Promise<void> {
    const { key, length } = log;
    if (end === undefined || length <= end.count) return;
    await this.cut(log, end.count);
    const nowMs = this.#deps.platform.clock.nowMs();
    const sinceMs = await this.rows.readHiddenSince(key);
    if (sinceMs === undefined) return this.write([this.rows.hiddenSinceRow(key, nowMs)]);
    if (nowMs - sinceMs < HIDDEN_RECORDS_KEPT_MS) return;
    await this.eraseBetween(key, end.count, length);
    await this.write([this.rows.hiddenSinceRow(key, undefined)]);
  }

  /** The newest records are erased first, so that an interruption leaves no gap. */
  async eraseBetween(logKey: string, from: number, end: number): Promise<void> {
    for (let to = end; to > from; to -= RECORDS_PER_READ) {
      await this.erase(await this.removalOf(logKey, Math.max(from, to - RECORDS_PER_READ), to));
    }
  }

  /** Returns the rows that remove a range of a log. */
  async removalOf(logKey: string, from: number, to: number): Promise<readonly Row[]> {
    const positions = positionsIn(logKey, from, to);
    const records = await this.rows.read(positions);
    return [
      ...positions.flatMap((position) => this.rows.removalOf(position)),
      ...positions.map((position) => this.#summaries.removalOf(position)),
      ...records.flatMap((record) => (record === undefined ? [] : this.index.removalOf(record))),
    ];
  }

  /** Replaces the parts of a record that may change: its body, or the time at which it is shown. */
  async replace(
    before: StoredRecord,
    change: { readonly wire?: WireRecord; readonly arrivedMs?: number },
  ): Promise<void> {
    const record = { ...before, ...change };
    const tag = tagOf(before);
    const unmarked =
      tag === undefined
        ? []
        : [
            this.index.removalOfTag(tag, positionOf(before)),
            ...this.index.removalOfSettled(before),
          ];
    const rows = [...this.rows.rowsOf(record), this.#summaries.removalOf(positionOf(record))];
    // A record whose body was deleted here gets no new index rows, so that its body does not count as missing.
    if (record.wire.body === undefined) await Promise.all([this.write(unmarked), this.erase(rows)]);
    else await this.write([...unmarked, ...rows, ...this.index.rowsOf(record)]);
    const log = this.byKey.get(record.logKey);
    if (log?.length === record.header.seq + 1) log.newest = record;
    this.#deps.onRemoved(before);
    this.#deps.onStored(record);
  }

  /** Writes the rows in one batch. */
  write(rows: readonly Row[]): Promise<void> {
    return this.#deps.writer.putAll(rows);
  }

  /** Works like `write`, but also wipes the old values from the store's files, because they contain message bodies. */
  async erase(rows: readonly Row[]): Promise<void> {
    await Promise.all(new Set(rows.map(([key, value]) => this.#deps.writer.erase(key, value))));
  }

  /** Advances the clock to the record's time. Times far ahead are ignored, except in this device's current log. */
  #advanceClock({ header, logKey }: StoredRecord): void {
    const isCredible = !isFarAhead(header, this.#deps.platform.clock.nowMs());
    if (isCredible || logKey === this.ownKey) this.#deps.clock.advance(header);
  }
}
