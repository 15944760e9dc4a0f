// Manages either the first or the second logs of all devices in one pool. All reads and changes run one after another,
// and the result of a read is reported before the next change.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { Bytes, WireRecord } from '@rockpool/protocol';
import type { RecordContent } from './compose-records.ts';
import {
  type DeviceLog,
  type Position,
  positionOf,
  positionsIn,
  type StoredRecord,
} from './device-log.ts';
import type { End } from './log-ends.ts';
import type { Summaries } from './log-summaries.ts';
import { LooseRecords } from './loose-records.ts';
import { OwnLog } from './own-log.ts';
import type { IsFromAuthor, PoolLogDeps, RecordSource, RecordsResult } from './pool-log-deps.ts';
import { ReceivedRecords } from './received-records.ts';
import { type FileOfferPosition, type Tag, tagOf } from './record-index.ts';
import { StoredLogs, type StoreRows } from './stored-logs.ts';
import { VouchedRecords } from './vouched-records.ts';

const APPENDS_PER_TURN = 16;

type OnRecordsRead = (records: readonly StoredRecord[]) => void;

export class PoolLog {
  readonly loose: LooseRecords;
  readonly #deps: PoolLogDeps;
  readonly #stored: StoredLogs;
  readonly #own: OwnLog;
  readonly #received: ReceivedRecords;
  readonly #vouched: VouchedRecords;
  readonly #queue = new SerialQueue();
  /** New appends wait for this promise before they join `#queue`, so that other work can run between groups of them. */
  #appendGate: Promise<unknown> = Promise.resolve();
  #appends = 0;

  constructor(deps: PoolLogDeps) {
    this.#deps = deps;
    this.#stored = new StoredLogs(deps);
    this.#own = new OwnLog(deps, this.#stored);
    this.loose = new LooseRecords(deps, (key) => this.log(key)?.length ?? 0);
    this.#vouched = new VouchedRecords(deps, this.#stored);
    this.#received = new ReceivedRecords(deps, this.#stored, this.#own, this.loose, this.#vouched);
  }

  get wasOf030(): boolean {
    return this.#stored.index.wasOf030;
  }

  /** Reads the newest record of each log. */
  async load(): Promise<void> {
    await this.#own.load();
    await this.#stored.load();
    await this.loose.load();
  }

  logs(): Iterable<DeviceLog> {
    return this.#stored.byKey.values();
  }

  log(key: string): DeviceLog | undefined {
    return this.#stored.byKey.get(key);
  }

  /** Returns the key of the log that this device currently writes. */
  get ownKey(): string {
    return this.#stored.ownKey;
  }

  /** Reads the records of a log from seq `from` up to, but excluding, seq `to`, or fewer if the log is shorter. */
  read(
    logKey: string,
    from: number,
    to: number,
    use?: OnRecordsRead,
  ): Promise<readonly StoredRecord[]> {
    return this.#enqueueRead(async () => {
      const log = this.log(logKey);
      return log === undefined ? [] : this.#stored.read(log, from, to);
    }, use);
  }

  /** [CLI-40] Works like `read`, and also makes sure that the signature of each record is verified. */
  readVerified(logKey: string, from: number, to: number): Promise<readonly StoredRecord[]> {
    return this.#enqueueRead(async () => {
      const log = this.log(logKey);
      if (log === undefined) return [];
      const records = await this.#stored.read(log, from, to);
      await this.#vouched.verify(records);
      return records.filter(({ header }) => header.seq < log.length);
    });
  }

  /**
   * Works like `read`, but skips records with the tag, and may read before `from` to make up for them. The first record
   * of the result shows how far back the log has been read, and may have the tag.
   */
  readWithout(tag: Tag, logKey: string, from: number, to: number, use: OnRecordsRead) {
    return this.#enqueueRead(async () => {
      const log = this.log(logKey);
      if (log === undefined || to <= from) return [];
      const start = Math.floor((to - 1) / 1000) * 1000;
      const tagged = await this.#stored.index.taggedFrom(tag, logKey, start);
      const wanted = positionsIn(logKey, start, to)
        .filter(([, seq]) => seq === start || !tagged.has(seq))
        .slice(from - to);
      const records = await this.#recordsAt(wanted);
      // If rows are missing, the range is read with `read`, which repairs a log whose rows are damaged.
      return records.length === wanted.length ? records : this.#stored.read(log, from, to);
    }, use);
  }

  /** Returns search summaries of the records before seq `to`: as many as one read yields, and none before `from`. */
  summarize(logKey: string, from: number, to: number): Promise<Summaries | undefined> {
    return this.#queue.run(async () => {
      const log = this.log(logKey);
      return log && from < log.length ? this.#stored.summarize(log, from, to) : undefined;
    });
  }

  /** Returns the stored records at these positions, whether they are in their logs or loose. */
  readAt(positions: readonly Position[], use?: OnRecordsRead): Promise<readonly StoredRecord[]> {
    return this.#enqueueRead(() => this.#recordsAt(positions), use);
  }

  /** Returns the record with this id and its edits. An outdated index may yield other records too. */
  find(id: Bytes): Promise<readonly StoredRecord[]> {
    return this.#enqueueRead(async () => this.#recordsAt(await this.#find(id)));
  }

  async #find(id: Bytes): Promise<readonly Position[]> {
    return [...(await this.#stored.index.find(id)), ...this.loose.find(id)];
  }

  /** Returns the positions of the relations to these messages. An outdated index may yield other positions too. */
  relationsTo(ids: readonly Bytes[], month?: string): Promise<readonly Position[]> {
    const { index } = this.#stored;
    return this.#queue.run(async () => [
      ...(await Promise.all(ids.map((id) => index.relationsTo(id, month)))).flat(),
      ...this.loose.relationsTo(ids),
    ]);
  }

  tagged(tag: Tag): Promise<readonly Position[]> {
    return this.#queue.run(async () => {
      const { index } = this.#stored;
      const lacksNames = tag === 'state' && !this.isIndexed;
      return [
        ...(await index.tagged(tag)),
        ...(lacksNames ? await index.firstReleaseNames() : []),
        ...this.loose
          .shown()
          .filter((it) => tagOf(it) === tag)
          .map(positionOf),
      ];
    });
  }

  /** Removes a tag from these records, so that they need not be read at the next start. */
  removeTags(tag: Tag, records: readonly StoredRecord[]): Promise<void> {
    const rows = records.map((record) => this.#stored.index.removalOfTag(tag, positionOf(record)));
    return this.#queue.run(() => this.#stored.write(rows));
  }

  isTagged(tag: Tag, position: Position): Promise<boolean> {
    return this.#queue.run(() => this.#stored.index.isTagged(tag, position));
  }

  /** [FILE-26] Sets whether these file offers are settled: they need no more work, so the next start skips them. */
  settle(offers: readonly FileOfferPosition[], isSettled: boolean): Promise<void> {
    const stored = offers.filter(({ position: [key, seq] }) => seq < (this.log(key)?.length ?? 0));
    const rows = stored.flatMap((offer) => this.#stored.index.settling(offer, isSettled));
    return rows.length === 0 ? Promise.resolve() : this.#queue.run(() => this.#stored.write(rows));
  }

  get isIndexed(): boolean {
    return this.#stored.unindexed() === undefined;
  }

  /** Adds one page of records to the index, if the index lacks any records. */
  async indexPage(use: OnRecordsRead): Promise<void> {
    await this.#enqueueRead(async () => {
      const log = this.#stored.unindexed();
      return log === undefined ? [] : this.#stored.indexPage(log);
    }, use);
  }

  /**
   * Appends are queued in groups, with other work in between, so that the first records are sent while the last are
   * still being written.
   */
  append(content: RecordContent, store?: StoreRows): Promise<StoredRecord> {
    const write = async () => {
      const [record] = await this.#own.write([content], store);
      if (record === undefined) throw new Error('no record was created');
      return record;
    };
    const written = this.#appendGate.then(() => this.#queue.run(write));
    if (++this.#appends % APPENDS_PER_TURN === 0) this.#appendGate = written.then(nothing, nothing);
    return written;
  }

  /** Appends these records in one write. */
  appendAll(contents: readonly RecordContent[], store: StoreRows): Promise<unknown> {
    return this.#appendGate.then(() => this.#queue.run(() => this.#own.write(contents, store)));
  }

  /**
   * Appends these records in one write, together with the records of all other waiting calls of this function. Resolves
   * with all records of that write.
   */
  readonly appendTogether = this.#inBatches((all: readonly (readonly RecordContent[])[]) =>
    this.#own.write(all.flat()),
  );

  /** Validates and stores a peer's records. */
  addFromPeer(
    wires: readonly WireRecord[],
    from?: RecordSource,
    isFromAuthor?: IsFromAuthor,
  ): Promise<RecordsResult> {
    return this.#queue.run(() => this.#received.add(wires, from, isFromAuthor));
  }

  /**
   * Cancels a `closed` record of this device's former keys, unless the record has already been moved. Returns the
   * record's log.
   */
  reopen(closed: Pick<StoredRecord, 'id' | 'logKey' | 'header'>): Promise<DeviceLog | undefined> {
    return this.#queue.run(async () => {
      const isMoved = this.#deps.moved.copiesOf(closed.logKey, closed.id).length > 0;
      return isMoved ? undefined : this.#own.reopen(closed);
    });
  }

  /** If a restore has brought back the moved records with these ids, moves this device's records after them too. */
  moveAllAfter(ids: readonly Bytes[]): Promise<readonly DeviceLog[]> {
    return this.#queue.run(async () => {
      const found = await Promise.all(ids.map((id) => this.#stored.index.find(id)));
      return this.#own.moveAllAfter(await this.#recordsAt(found.flat()));
    });
  }

  /**
   * Must be called when this device's clock may be correct again. Resolves with true if a new log was started for that
   * reason.
   */
  onClockSet(): Promise<boolean> {
    return this.#queue.run(() => this.#own.replaceLogFromFuture());
  }

  /**
   * Deletes the bodies of the records for which `isDeleted` is true. The candidates are the records at these positions,
   * and the record with this id and its edits.
   */
  deleteBodies(
    positions: readonly Position[],
    id: Bytes | undefined,
    isDeleted: (record: StoredRecord) => boolean,
  ): Promise<void> {
    return this.#deleteFound(async () => {
      const found = id === undefined ? [] : await this.#find(id);
      return (await this.#recordsAt([...positions, ...found])).filter(isDeleted);
    });
  }

  /** Deletions share a write, because each write waits for the disk. */
  readonly #deleteFound = this.#inBatches(
    async (finders: readonly (() => Promise<readonly StoredRecord[]>)[]) => {
      const records = (await Promise.all(finders.map((find) => find()))).flat();
      const due = records.filter((it) => it.wire.body !== undefined);
      const once = new Map(due.map((record) => [positionOf(record).join(), record]));
      await Promise.all(
        [...once.values()].map((it) =>
          this.loose.at(positionOf(it))
            ? this.loose.deleteBody(it)
            : this.#stored.replace(it, { wire: { record: it.wire.record } }),
        ),
      );
    },
  );

  /** After a retraction is cancelled, marks the bodies of the record and its edits as missing, so they are fetched. */
  restoreBodies(id: Bytes, isMissing: (record: StoredRecord) => boolean): Promise<void> {
    return this.#queue.run(async () => {
      const { index } = this.#stored;
      for (const record of (await this.#recordsAt(await index.find(id))).filter(isMissing)) {
        await this.#stored.replace(record, {});
        await this.#stored.write(index.rowsOf(record));
      }
    });
  }

  /**
   * Removes the newest record of each log as long as that record fulfils the condition, and asks other devices for
   * their records at those positions. Returns the removed records.
   */
  dropNewest(isDropped: (record: StoredRecord) => boolean): Promise<readonly StoredRecord[]> {
    return this.#queue.run(async () => {
      const dropped: StoredRecord[] = [];
      for (const log of [...this.logs()]) {
        const before = log.length;
        while (log.newest !== undefined && isDropped(log.newest)) {
          dropped.push(log.newest);
          await this.#stored.erase(
            await this.#stored.removalOf(log.key, log.length - 1, log.length),
          );
          await this.#stored.cut(log, log.length - 1);
        }
        if (log.length < before) this.#deps.onShortened(log);
      }
      await this.loose.judge();
      return dropped;
    });
  }

  /** Hides the records beyond the ends of logs. Must be called after the ends have changed. */
  hideBeyond(endOf: (logKey: string) => End | undefined): Promise<void> {
    return this.#queue.run(async () => {
      for (const log of [...this.logs()]) await this.#stored.hideBeyond(log, endOf(log.key));
      await this.loose.judge();
    });
  }

  /** Resolves once all work that was started before the call is done. */
  settled(): Promise<unknown> {
    return this.#appendGate.then(() => this.#queue.settled());
  }

  async #recordsAt(positions: readonly Position[]): Promise<readonly StoredRecord[]> {
    const stored = await this.#stored.at(positions);
    return positions.flatMap((position, at) => stored[at] ?? this.loose.at(position) ?? []);
  }

  #enqueueRead(
    read: () => Promise<readonly StoredRecord[]>,
    use?: OnRecordsRead,
  ): Promise<readonly StoredRecord[]> {
    return this.#queue.run(async () => {
      const records = await read();
      use?.(records);
      return records;
    });
  }

  /**
   * Returns a function that queues an item. One call of `run` gets all items that have arrived by the time the queue
   * reaches that call.
   */
  #inBatches<Item, T>(run: (items: readonly Item[]) => Promise<T>): (item: Item) => Promise<T> {
    let waiting: { readonly items: Item[]; readonly done: Promise<T> } | undefined;
    return (item) => {
      const items = waiting?.items ?? [];
      items.push(item);
      const runAll = () => {
        waiting = undefined;
        return run(items);
      };
      waiting ??= { items, done: this.#queue.run(runAll) };
      return waiting.done;
    };
  }
}

function nothing(): void {}
