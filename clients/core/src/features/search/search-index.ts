// Keeps a summary (time and searchable text) of each of a pool's records in memory. The summaries are read from the
// store, newest first, when somebody searches or jumps to an old message. The index only yields candidates, because a
// message's current text comes from its record and its edits.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { Summaries, Summary } from '../../records/logs/log-summaries.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import { RECORDS_PER_SEARCH, SUMMARIZED_PER_SEARCH } from './limits.ts';

/** The index has read a log's records in the range [from, to). */
interface Range {
  from: number;
  to: number;
  /** The time of the oldest summary in the range. */
  oldestMs: number;
}

export class SearchIndex {
  readonly #logs: PoolLogs;
  readonly #ranges = new Map<string, Range>();
  /**
   * Keeps the summaries of relations, such as edits, that `readRelations` has not loaded yet. The key is the record id
   * of the related message in hex.
   */
  readonly #relations = new Map<string, Summary[]>();
  #candidates: Summary[] = [];
  #isSorted = true;
  #filledBodies = 0;
  /** Messages older than this time have expired and are not read. */
  #startMs = 0;
  readonly #reads = new SerialQueue();

  constructor(logs: PoolLogs) {
    this.#logs = logs;
  }

  /** `read` and `stored` are numbers of records. */
  get progress(): { readonly read: number; readonly stored: number } {
    let [read, stored] = [0, 0];
    for (const { from, to, oldestMs } of this.#ranges.values()) {
      read += oldestMs < this.#startMs ? to : to - from;
      stored += to;
    }
    return { read, stored };
  }

  /** Returns the summaries of messages and edits, newest first. */
  candidates(): readonly Summary[] {
    // The list is sorted into a copy, because an earlier search may still be iterating over it.
    if (!this.#isSorted) {
      this.#candidates = this.#candidates.toSorted((a, b) => b.timeMs - a.timeMs || b.seq - a.seq);
    }
    this.#isSorted = true;
    return this.#candidates;
  }

  /** Loads into memory the relations that refer to the given record ids (hex). */
  readonly readRelations = async (ids: readonly string[]): Promise<void> => {
    const relations = ids.flatMap((id) => this.#relations.get(id) ?? []);
    if (relations.length === 0) return;
    await this.#logs.reader.showAt(relations.map(({ logKey, seq }) => [logKey, seq]));
    for (const id of ids) this.#relations.delete(id);
  };

  /**
   * Reads all records that are new since the last call, and then older records. `share` is the fraction of one search's
   * work limit that the older records may use. Returns the unused fraction.
   */
  read(share: number, startMs: number): Promise<number> {
    this.#startMs = startMs;
    return this.#reads.run(() => this.#read(share));
  }

  async #read(share: number): Promise<number> {
    if (this.#filledBodies !== this.#logs.filledBodies) {
      this.#filledBodies = this.#logs.filledBodies;
      this.#ranges.clear();
      this.#relations.clear();
      this.#candidates = [];
    }
    for (const { key, length } of [...this.#logs.logs()]) {
      const range = this.#rangeOf(key, length);
      const added: Summaries[] = [];
      for (let to = length; to > range.to; to = added.at(-1)?.from ?? 0) {
        added.push(await this.#logs.reader.summarize(key, range.to, to));
      }
      for (const { items } of added) this.#add(items);
      range.to = length;
    }
    let remaining = share;
    for (let next = this.#nextLogToIndex(); next && remaining > 0; next = this.#nextLogToIndex()) {
      const [key, range] = next;
      const { from, items, recordsRead } = await this.#logs.reader.summarize(key, 0, range.from);
      this.#add(items);
      remaining -= recordsRead / RECORDS_PER_SEARCH || (range.from - from) / SUMMARIZED_PER_SEARCH;
      range.from = from;
      range.oldestMs = items[0]?.timeMs ?? range.oldestMs;
    }
    return remaining;
  }

  /** Returns the range of the log that has been read. The range is reset if the log has become shorter. */
  #rangeOf(key: string, length: number): Range {
    const known = this.#ranges.get(key);
    if (known !== undefined && known.to <= length) return known;
    if (known !== undefined) this.#candidates = this.#candidates.filter((it) => it.logKey !== key);
    // Second logs are read first, so that the edits of a text are known by the time the text is found.
    const oldestMs = this.#logs.isSecond(key) ? Number.POSITIVE_INFINITY : Number.MAX_VALUE;
    const range = { from: length, to: length, oldestMs };
    this.#ranges.set(key, range);
    return range;
  }

  #nextLogToIndex(): readonly [string, Range] | undefined {
    let newest: readonly [string, Range] | undefined;
    for (const entry of this.#ranges) {
      const { from, oldestMs } = entry[1];
      if (from === 0 || oldestMs < this.#startMs) continue;
      if (oldestMs > (newest?.[1].oldestMs ?? -1)) newest = entry;
    }
    return newest;
  }

  #add(items: readonly Summary[]): void {
    for (const item of items) {
      const { about, folded } = item;
      const others = about === '' ? undefined : this.#relations.get(about);
      if (others !== undefined) others.push(item);
      else if (about !== '') this.#relations.set(about, [item]);
      if (about !== '' && folded === '') continue;
      this.#candidates.push(item);
      this.#isSorted = false;
    }
  }
}
