// Reads the stored records of both kinds of logs in one pool. Each record is first checked against the retractions, in
// case its body could not be deleted earlier.

import { type Bytes, equalBytes } from '@rockpool/protocol';
import { RECORDS_PER_READ } from '../limits.ts';
import type { Position, StoredRecord } from './device-log.ts';
import type { KeptBodies } from './kept-bodies.ts';
import type { Summaries } from './log-summaries.ts';
import type { PoolLog } from './pool-log.ts';
import { type FileOfferPosition, type Tag, tagOf } from './record-index.ts';
import { secondBodyOf } from './second-body.ts';

export interface LogReaderDeps {
  /** The second logs come first, because their records, such as retractions and settings, affect the first logs. */
  readonly logs: readonly PoolLog[];
  readonly bodies: KeptBodies;
  /** Shows records that were read. The same record may be passed more than once. */
  onRead(records: readonly StoredRecord[]): void;
}

export class LogReader {
  readonly #deps: LogReaderDeps;
  /** The logs known to have whiteboard records. Only for these does `showOlder` spend an index lookup to skip them. */
  readonly #logsWithWhiteboard = new Set<string>();

  constructor(deps: LogReaderDeps) {
    this.#deps = deps;
  }

  /**
   * Reads the records of a log from seq `from` up to, but excluding, seq `to`, or fewer if the log is shorter. [CLI-40]
   * Only this method checks signatures that are still unverified, so other authors' records must be read through it
   * before they leave the device.
   */
  async read(logKey: string, from: number, to: number): Promise<readonly StoredRecord[]> {
    const records = (await this.#logOf(logKey)?.readVerified(logKey, from, to)) ?? [];
    return records.map((record) => this.#withoutDeletedBody(record));
  }

  /** Reads records like `read`, and also shows them. */
  async readAndShow(logKey: string, from: number, to: number): Promise<readonly StoredRecord[]> {
    return (await this.#logOf(logKey)?.read(logKey, from, to, this.show)) ?? [];
  }

  /**
   * Works like `readAndShow`, but skips whiteboard records. The first record of the result shows how far back the log
   * has been read.
   */
  async showOlder(logKey: string, from: number, to: number): Promise<readonly StoredRecord[]> {
    if (!this.#logsWithWhiteboard.has(logKey)) return this.readAndShow(logKey, from, to);
    return (await this.#logOf(logKey)?.readWithout('board', logKey, from, to, this.show)) ?? [];
  }

  /** Delegates to `PoolLog.summarize`. The result may contain a text that was retracted a moment ago. */
  async summarize(logKey: string, from: number, to: number): Promise<Summaries> {
    const read = await this.#logOf(logKey)?.summarize(logKey, from, to);
    return read ?? { from, items: [], recordsRead: 0 };
  }

  /** Returns the stored records at these positions, in any order. */
  async readAt(positions: readonly Position[]): Promise<readonly StoredRecord[]> {
    const found = await Promise.all(this.#deps.logs.map((log) => log.readAt(positions)));
    return found.flat().map((record) => this.#withoutDeletedBody(record));
  }

  /** Reads records like `readAt`, and also shows them. */
  async showAt(positions: readonly Position[]): Promise<void> {
    for (const log of this.#deps.logs) await log.readAt(positions, this.show);
  }

  /** Returns the record with this id and its edits, in any order. An outdated index may yield other records too. */
  async findAll(id: Bytes): Promise<readonly StoredRecord[]> {
    const found = await Promise.all(this.#deps.logs.map((log) => log.find(id)));
    return found.flat().map((record) => this.#withoutDeletedBody(record));
  }

  async find(id: Bytes): Promise<StoredRecord | undefined> {
    return (await this.findAll(id)).find((record) => equalBytes(record.id, id));
  }

  /** Returns the records with the index tag `state`: names, pictures, settings, and others that stay in force. */
  async readState(): Promise<readonly StoredRecord[]> {
    const pages: (readonly StoredRecord[])[] = [];
    for await (const [log, page] of this.#tagged('state')) pages.push(await log.readAt(page));
    return pages.flat();
  }

  /** Returns the newest record of each log. */
  newest(): readonly StoredRecord[] {
    const logs = this.#deps.logs.flatMap((log) => [...log.logs()]);
    return logs.flatMap(({ newest }) => newest ?? []);
  }

  /** Returns the positions of the records with a tag, log by log, in the order of their seq. */
  async positionsOf(tag: Tag): Promise<readonly Position[]> {
    return (await Promise.all(this.#deps.logs.map((log) => log.tagged(tag)))).flat();
  }

  /** Yields the positions of the records with a tag, a page at a time. */
  async *#tagged(tag: Tag): AsyncIterable<readonly [PoolLog, readonly Position[]]> {
    for (const log of this.#deps.logs) {
      const positions = await log.tagged(tag);
      for (let to = positions.length; to > 0; to -= RECORDS_PER_READ) {
        yield [log, positions.slice(Math.max(0, to - RECORDS_PER_READ), to)];
      }
    }
  }

  /** Shows the records with a tag, and yields after each page. */
  async *showTagged(tag: Tag): AsyncIterable<void> {
    for await (const [log, page] of this.#tagged(tag)) {
      await log.readAt(page, this.show);
      yield;
    }
  }

  /**
   * [FILE-26] Returns true if a file offer is tagged `settled`: it is old and needs no more work, so it is not read at
   * a start. Deleting or moving the offer removes the tag.
   */
  async isSettled(position: Position): Promise<boolean> {
    return (await this.#logOf(position[0])?.isTagged('settled', position)) === true;
  }

  /** Adds or removes the `settled` tag of these file offers. */
  async settle(offers: readonly FileOfferPosition[], isSettled: boolean): Promise<void> {
    await Promise.all(this.#deps.logs.map((log) => log.settle(offers, isSettled)));
  }

  /**
   * Does the work that can wait until the pool is on the screen, and yields after each page. It shows whispers and the
   * file offers that may still need work, finds missing bodies, carries out retractions, and completes the index.
   */
  async *readRest(): AsyncIterable<void> {
    const { logs, bodies } = this.#deps;
    yield* this.showTagged('file');
    for await (const [log, page] of this.#tagged('open')) {
      const records = await log.readAt(page, this.show);
      for (const body of records.map(secondBodyOf)) {
        if (body?.kind === 'retract') bodies.carryOut(body.of);
      }
      await Promise.all(logs.map((each) => each.settled()));
      const done = records.filter((record) => !bodies.isMissing(record));
      // The store logs its own failure, and the tags are removed at the next start.
      await log.removeTags('open', done).catch(() => {});
      yield;
    }
    for (const log of logs) {
      while (!log.isIndexed) {
        await log.indexPage((records) => this.show(records, (it) => tagOf(it) !== undefined));
        yield;
      }
    }
  }

  /** Passes records to `onRead`. A retracted, expired or withheld record is passed on only once its body is deleted. */
  readonly show = (records: readonly StoredRecord[], isShown = (_: StoredRecord) => true): void => {
    const { bodies, onRead } = this.#deps;
    for (const { header, logKey } of records)
      if (header.kind === 'board') this.#logsWithWhiteboard.add(logKey);
    const counts = (record: StoredRecord) => bodies.add(record) || record.wire.body === undefined;
    onRead(records.filter((record) => counts(record) && isShown(record)));
  };

  #withoutDeletedBody(record: StoredRecord): StoredRecord {
    return this.#deps.bodies.add(record)
      ? record
      : { ...record, wire: { record: record.wire.record } };
  }

  #logOf(logKey: string): PoolLog | undefined {
    return this.#deps.logs.find((log) => log.log(logKey) !== undefined);
  }
}
