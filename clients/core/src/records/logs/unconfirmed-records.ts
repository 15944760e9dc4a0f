// [REC-15] Tracks unconfirmed records, which this device accepted before it learned that their log ends earlier. Such
// records stay, but are not passed on, until a ruling keeps or disowns them.

import { equalBytes, type WireRecord } from '@rockpool/protocol';
import { kindPropertiesOf } from '@rockpool/protocol/conversation';
import { RECORDS_PER_READ } from '../limits.ts';
import type { DeviceLog, LogLength, Position, StoredRecord } from './device-log.ts';
import { Forks, type ForksDeps } from './forks.ts';
import type { End, LogEnds } from './log-ends.ts';

export interface UnconfirmedRecordsDeps extends ForksDeps {
  readonly ends: LogEnds;
  logs(): Iterable<DeviceLog>;
  /** Reads records from the store, without any side effect. */
  read(logKey: string, from: number, to: number): Promise<readonly StoredRecord[]>;
  /** Returns true if the record was written after its device was revoked. */
  isTooLate(record: StoredRecord): boolean;
  /** Restores what a disowned record has deleted. */
  undo(record: StoredRecord): Promise<void>;
}

interface UnconfirmedTail {
  readonly from: number;
  readonly isDisowned: boolean;
  /**
   * True if the removal names a different last record than the one stored here at that seq, so the author has signed
   * two branches. A ruling can never keep such a log's unconfirmed records.
   */
  readonly isForked: boolean;
  readonly hasContent: boolean;
}

export class UnconfirmedRecords {
  readonly #deps: UnconfirmedRecordsDeps;
  /** For each log key, the unconfirmed part at the end of that log. */
  readonly #tails = new Map<string, UnconfirmedTail>();
  /** For each log key, the end against which the log was last checked. */
  readonly #lastCheckedEnds = new Map<string, string>();
  readonly #forks: Forks;

  constructor(deps: UnconfirmedRecordsDeps) {
    this.#deps = deps;
    this.#forks = new Forks(deps);
  }

  /** Returns true if the log has forked, and its other branch must be read from the start to find the fork point. */
  seeksBranchOf(logKey: string): boolean {
    return this.#forks.isSought(logKey);
  }

  /**
   * Searches received records for the fork points of forked logs. Resolves with true if one was found. The records
   * before it are then confirmed, so `update` must be called.
   */
  async followBranches(wires: readonly WireRecord[]): Promise<boolean> {
    const found = await this.#forks.follow(wires);
    for (const logKey of found) this.#lastCheckedEnds.delete(logKey);
    return found.length > 0;
  }

  /** Returns the seq of a log's first unconfirmed record, or Infinity if the log has no such record. */
  from(logKey: string): number {
    return this.#tails.get(logKey)?.from ?? Number.POSITIVE_INFINITY;
  }

  /** Returns the logs on which a person should rule, with their lengths on this device. */
  awaitingRuling(): readonly LogLength[] {
    if (this.#tails.size === 0) return [];
    return [...this.#deps.logs()].flatMap(({ key, length }): LogLength[] => {
      const tail = this.#tails.get(key);
      return tail?.hasContent && !tail.isForked && !tail.isDisowned ? [[key, length]] : [];
    });
  }

  /**
   * Compares all logs with their ends. Returns, for each changed log, the position from which its records may have become
   * unconfirmed, confirmed or disowned. Calls must not overlap.
   */
  async update(): Promise<readonly Position[]> {
    const { ends } = this.#deps;
    const changed: Position[] = [];
    for (const log of [...this.#deps.logs()]) {
      const end = ends.endOf(log.key) ?? (await this.#endAtRevocation(log));
      const isDisowned = end !== undefined && ends.isDisowned(log.key);
      const standing = end === undefined ? '' : `${end.count} ${ends.shownEndOf(log.key)?.count}`;
      if (standing === (this.#lastCheckedEnds.get(log.key) ?? '')) continue;
      const before = this.#tails.get(log.key);
      this.#forks.forget(log.key);
      const tail = end && (await this.#readTail(log, end, isDisowned));
      if (tail === undefined) this.#tails.delete(log.key);
      else this.#tails.set(log.key, tail);
      this.#lastCheckedEnds.set(log.key, standing);
      const from = Math.min(before?.from ?? Infinity, tail?.from ?? Infinity);
      if (before?.hasContent || tail?.hasContent) changed.push([log.key, from]);
    }
    return changed;
  }

  /**
   * Returns a provisional end just before the first record that a device wrote after it was revoked, or undefined if
   * there is no such record. Other devices already refuse those records, but the chain may end a lost device's logs
   * much later, or never.
   */
  async #endAtRevocation({ key, length, newest }: DeviceLog): Promise<End | undefined> {
    const { isTooLate, read } = this.#deps;
    if (newest === undefined || !isTooLate(newest)) return undefined;
    let { header } = newest;
    for (let to = length; to > 0 && to >= header.seq; to -= RECORDS_PER_READ) {
      const page = await read(key, Math.max(0, to - RECORDS_PER_READ), to);
      header = page.find(isTooLate)?.header ?? header;
    }
    return { count: header.seq, id: header.previous };
  }

  /** Must be called when a log's rows from this seq on are hidden, because other records may then take their positions. */
  onCut(logKey: string, length: number): void {
    if (length <= this.from(logKey)) this.#tails.delete(logKey);
  }

  async #readTail(
    log: DeviceLog,
    end: End,
    isDisowned: boolean,
  ): Promise<UnconfirmedTail | undefined> {
    const { key, length } = log;
    if (length < end.count) return undefined;
    const [last] = end.count === 0 ? [] : await this.#deps.read(key, end.count - 1, end.count);
    // A mismatch is treated as a fork only if a removal set the end. A mismatch with a `closed` record means that the
    // device was rolled back, and that it still wrote the beginning of the log itself.
    const isRemoved = this.#deps.ends.removalEndOf(key) !== undefined;
    const isForked = isRemoved && last !== undefined && !equalBytes(last.id, end.id);
    const from = isForked ? await this.#forks.sharedCount(key, end) : end.count;
    if (from === length) return undefined;
    // The records are marked as unconfirmed before they are read again, so that they lose an owner's authority.
    this.#tails.set(key, { from, isDisowned, isForked, hasContent: true });
    let hasContent = false;
    for (let at = from; at < length; at += RECORDS_PER_READ) {
      for (const record of await this.#deps.read(key, at, at + RECORDS_PER_READ)) {
        hasContent ||= kindPropertiesOf(record.header).afterRemoval !== 'ignored';
        if (this.#deps.ends.disowns(record) && !isForked) await this.#deps.undo(record);
      }
    }
    return { from, isDisowned, isForked, hasContent };
  }
}
