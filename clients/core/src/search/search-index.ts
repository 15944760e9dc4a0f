// The texts of one pool in memory, folded, for the search. They are read from the store when somebody searches, the newest
// first, so that no second copy of a text is stored that a retraction would have to find. The index only names
// candidates; what a message says now is read from its record.

import { decodeRecordBody, toHex } from '@rockpool/protocol';
import { RECORDS_PER_SEARCH_READ } from '../limits.ts';
import { type HeldRecord, shownTime } from '../messages/device-log.ts';
import type { PoolLogs } from '../messages/pool-logs.ts';
import { secondBodyOf } from '../messages/second-body.ts';
import { foldText } from './fold-text.ts';

export interface Candidate {
  readonly folded: string;
  readonly timeMs: number;
  /** The author (hex). */
  readonly user: string;
  readonly logKey: string;
  readonly seq: number;
  /** Set if the text is an edit: the record id (hex) of its message. */
  readonly edits?: string | undefined;
}

/** The records of a log in [from, to) are read. */
interface Range {
  from: number;
  to: number;
  /** The time of the record at `from`. */
  oldestMs: number;
}

export class SearchIndex {
  readonly #logs: PoolLogs;
  readonly #authorOf: (record: HeldRecord) => string | undefined;
  readonly #ranges = new Map<string, Range>();
  #candidates: Candidate[] = [];
  #isSorted = true;
  #filledBodies = 0;
  /** Older messages have expired, and are not read. */
  #startMs = 0;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(logs: PoolLogs, authorOf: (record: HeldRecord) => string | undefined) {
    this.#logs = logs;
    this.#authorOf = authorOf;
  }

  /** Numbers of records. */
  get progress(): { readonly read: number; readonly stored: number } {
    let [read, stored] = [0, 0];
    for (const { from, to, oldestMs } of this.#ranges.values()) {
      read += oldestMs < this.#startMs ? to : to - from;
      stored += to;
    }
    return { read, stored };
  }

  /** Newest first. */
  candidates(): readonly Candidate[] {
    // A copy, because an earlier search may still go through the list.
    if (!this.#isSorted) {
      this.#candidates = this.#candidates.toSorted((a, b) => b.timeMs - a.timeMs || b.seq - a.seq);
    }
    this.#isSorted = true;
    return this.#candidates;
  }

  /** Reads all records that are new since the last call, and about so many older ones. Returns how many older ones. */
  read(count: number, startMs: number): Promise<number> {
    this.#startMs = startMs;
    const done = this.#queue.then(() => this.#read(count));
    this.#queue = done.catch(() => {});
    return done;
  }

  async #read(count: number): Promise<number> {
    if (this.#filledBodies !== this.#logs.filledBodies) {
      this.#filledBodies = this.#logs.filledBodies;
      this.#ranges.clear();
      this.#candidates = [];
    }
    for (const { key, length } of [...this.#logs.logs()]) {
      const range = this.#rangeOf(key, length);
      for (; range.to < length; range.to = Math.min(length, range.to + RECORDS_PER_SEARCH_READ)) {
        await this.#add(key, range.to, Math.min(length, range.to + RECORDS_PER_SEARCH_READ));
      }
    }
    let read = 0;
    for (let next = this.#newestUnread(); next && read < count; next = this.#newestUnread()) {
      const [key, range] = next;
      const from = Math.max(0, range.from - RECORDS_PER_SEARCH_READ);
      const [oldest] = await this.#add(key, from, range.from);
      read += range.from - from;
      range.from = from;
      range.oldestMs = oldest === undefined ? 0 : shownTime(oldest).ms;
    }
    return read;
  }

  /** Begins anew if the log has become shorter. */
  #rangeOf(key: string, length: number): Range {
    const known = this.#ranges.get(key);
    if (known !== undefined && known.to <= length) return known;
    if (known !== undefined) this.#candidates = this.#candidates.filter((it) => it.logKey !== key);
    // Second logs first, so that the edits of a text are known when it is found.
    const oldestMs = this.#logs.isSecond(key) ? Number.POSITIVE_INFINITY : Number.MAX_VALUE;
    const range = { from: length, to: length, oldestMs };
    this.#ranges.set(key, range);
    return range;
  }

  #newestUnread(): readonly [string, Range] | undefined {
    let newest: readonly [string, Range] | undefined;
    for (const entry of this.#ranges) {
      const { from, oldestMs } = entry[1];
      if (from === 0 || oldestMs < this.#startMs) continue;
      if (oldestMs > (newest?.[1].oldestMs ?? -1)) newest = entry;
    }
    return newest;
  }

  async #add(key: string, from: number, to: number): Promise<readonly HeldRecord[]> {
    const { reader } = this.#logs;
    // Showing a second log adds its notes.
    const records = await (this.#logs.isSecond(key)
      ? reader.readAndShow(key, from, to)
      : reader.read(key, from, to));
    const user = records[0] && this.#authorOf(records[0]);
    for (const record of records) {
      const content = contentOf(record);
      if (content === undefined || user === undefined) continue;
      const timeMs = shownTime(record).ms;
      const { folded, edits } = content;
      this.#candidates.push({ folded, edits, timeMs, user, logKey: key, seq: record.header.seq });
      this.#isSorted = false;
    }
    return records;
  }
}

function contentOf(record: HeldRecord): Pick<Candidate, 'folded' | 'edits'> | undefined {
  const { header, wire } = record;
  if (header.flags !== undefined) {
    const body = header.kind === 'edit' ? secondBodyOf(record) : undefined;
    return body?.kind === 'edit'
      ? { folded: foldText(body.text), edits: toHex(body.of) }
      : undefined;
  }
  const body =
    header.kind === 'text' ? wire.body && decodeRecordBody('text', wire.body) : undefined;
  return body?.ok ? { folded: foldText(body.value.text) } : undefined;
}
