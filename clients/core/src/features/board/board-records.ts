// Finds the records of a pool's whiteboard, and decides which of them are valid. Does nothing while no board is open.

import type { PoolWithLogs, PoolWithMessages } from '../../pool/open-pool.ts';
import type { Rules } from '../../pool/rules/rules.ts';
import { RECORDS_PER_READ } from '../../records/limits.ts';
import { type StoredRecord, shownTime } from '../../records/logs/device-log.ts';
import { entryId } from '../../records/logs/entry-id.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { keyOf } from '../../records/timeline.ts';
import { letsWrite } from '../../view/default-rules.ts';
import type { BoardUpdate } from './api.ts';
import type { BoardSource, BoardWatcher } from './board-feed.ts';

/** Later times, from the year 2109 on, would make `BoardUpdate.order` exceed the safe integers. */
const ORDER_MS_MAX = 2 ** 42 - 2 ** 20;

export class BoardRecords implements BoardSource {
  readonly #openPool: PoolWithMessages & PoolWithLogs;
  readonly #watchers = new Set<BoardWatcher>();
  /**
   * The next three fields remember what the delivered updates were based on: the pool's rules, each author's status
   * (owner, member or blocked) and each log's length. Open boards are read again if the rules or a status change, or if
   * a log is cut below that length.
   */
  #rules: Rules['current'] | undefined;
  readonly #authorStatuses = new Map<string, string>();
  readonly #lengths = new Map<string, number>();

  constructor(openPool: PoolWithMessages & PoolWithLogs) {
    this.#openPool = openPool;
  }

  watch(watcher: BoardWatcher): () => void {
    if (this.#watchers.size === 0) {
      this.#rules = this.#openPool.rules.current;
      this.#authorStatuses.clear();
      this.#lengths.clear();
    }
    this.#watchers.add(watcher);
    return () => this.#watchers.delete(watcher);
  }

  /**
   * Reads all logs backwards, merged roughly by time, so that a caller that stops early misses only the oldest updates.
   */
  async *read(): AsyncIterable<readonly BoardUpdate[]> {
    const { reader } = this.#openPool.logs;
    const byLog = Map.groupBy(await reader.positionsOf('board'), ([logKey]) => logKey);
    let logs = [...byLog.values()].map((rest) => ({ rest, ms: Number.POSITIVE_INFINITY }));
    while (logs.length > 0) {
      const log = logs.reduce((a, b) => (b.ms > a.ms ? b : a));
      const records = await reader.readAt(log.rest.splice(-RECORDS_PER_READ));
      log.ms = Math.min(log.ms, ...records.map((record) => shownTime(record).ms));
      logs = logs.filter(({ rest }) => rest.length > 0);
      yield records.flatMap((record) => this.#updateOf(record) ?? []).reverse();
    }
  }

  /** Accepts a record of any kind, and ignores all but valid board updates. */
  add(record: StoredRecord): void {
    const update = this.#watchers.size > 0 ? this.#updateOf(record) : undefined;
    if (update !== undefined) for (const watcher of this.#watchers) watcher.onUpdate(update);
  }

  remove(record: StoredRecord): void {
    if (record.header.kind !== 'board' || record.wire.body === undefined) return;
    // A retraction does not make viewers read the board again, because that would happen on each stroke of the eraser.
    if (!this.#openPool.logs.isRetracted(record)) this.#outdate();
  }

  /** [BOARD-6] Retracts the given updates. Other people's updates are skipped, unless this person is an owner. */
  async retract(ids: readonly string[]): Promise<void> {
    const openPool = this.#openPool;
    const retract = async (id: string) => {
      const record = await openPool.record(id);
      const update = record && this.#updateOf(record);
      if (update && (update.isMine || openPool.isOwner)) await openPool.retract(id);
    };
    for (let at = 0; at < ids.length; at += RECORDS_PER_READ)
      await Promise.all(ids.slice(at, at + RECORDS_PER_READ).map(retract));
  }

  /** Called when the records of a log from sequence number `length` onwards have become invalid. */
  cut(logKey: string, length: number): void {
    if (length < (this.#lengths.get(logKey) ?? 0)) this.#outdate();
  }

  onMembersChanged(): void {
    if (this.#watchers.size === 0) return;
    const hasChanged = [...this.#authorStatuses].some(
      ([user, was]) => was !== this.#statusOf(user),
    );
    if (hasChanged || this.#rules !== this.#openPool.rules.current) this.#outdate();
  }

  #outdate(): void {
    for (const watcher of [...this.#watchers]) watcher.onOutdated();
  }

  #statusOf(user: string): string {
    const { ignored, authors } = this.#openPool;
    if (ignored.isBlocked(user)) return 'blocked';
    return authors.isOrWasOwner(user, Number.POSITIVE_INFINITY) ? 'owner' : 'member';
  }

  /** [BOARD-2] Returns the record's update, unless it is deleted, or its author is blocked or could not write. */
  #updateOf(record: StoredRecord): BoardUpdate | undefined {
    const { rules, authors, logs } = this.#openPool;
    const { header, logKey } = record;
    const body = header.kind === 'board' ? secondBodyOf(record) : undefined;
    const user = body && authors.authorOf(record);
    if (body?.kind !== 'board' || user === undefined || logs.isDeleted(record)) return undefined;
    if (!this.#authorStatuses.has(user)) this.#authorStatuses.set(user, this.#statusOf(user));
    this.#lengths.set(logKey, Math.max(header.seq + 1, this.#lengths.get(logKey) ?? 0));
    const key = keyOf(record);
    const isPermitted = letsWrite(rules.at(key), user) || authors.isOrWasOwner(user, key.ms);
    if (!isPermitted || this.#authorStatuses.get(user) === 'blocked') return undefined;
    const isMine = user === this.#openPool.userId;
    return { id: entryId(logKey, header.seq), order: orderOf(record), update: body.update, isMine };
  }
}

/** [BOARD-3] Packs the record's time, counter and device into one number, which decides between conflicting updates. */
function orderOf(record: StoredRecord): number {
  const { header, arrivedMs } = record;
  // The sequence number breaks ties, because records from a device whose clock is far ahead are ordered by arrival, and
  // may all have arrived in one millisecond.
  const counter = arrivedMs === undefined ? header.counter : header.seq;
  const ms = Math.min(Math.floor(shownTime(record).ms), ORDER_MS_MAX);
  return ms * 2048 + (counter % 2 ** 16) * 16 + ((header.device[0] ?? 0) % 16);
}
