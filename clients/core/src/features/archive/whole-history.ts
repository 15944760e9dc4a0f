// Reads all records and entries of a pool from the store, page by page and in time order.

import { toHex, type WireRecord } from '@rockpool/protocol';
import { countBefore } from '../../base/sorted-index.ts';
import { isDroppable } from '../../pool/entries/entry-window.ts';
import type { PoolEntries } from '../../pool/entries/pool-entries.ts';
import { RECORDS_PER_READ, RECORDS_PER_SHORT_READ } from '../../records/limits.ts';
import { type StoredRecord, sizeOf } from '../../records/logs/device-log.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import { compareKeys, keyOf, type TimelineKey } from '../../records/timeline.ts';
import type { Entry, PersonView } from '../../view/entries.ts';
import { EXPORT_CACHE_BYTES_MAX } from './limits.ts';

/** If a pool has up to this many logs, they are read in long pages. With more logs, the pages are short, to save memory. */
const FEW_LOGS = 100;
/** This many recent messages are cached, because most replies quote one of them. */
const RECENT_MESSAGES = 1_000;
/** The objects of a record and its entry use about this much memory in addition to their contents. */
const OBJECT_BYTES = 800;

interface LogCursor {
  readonly record: StoredRecord;
  readonly key: TimelineKey;
  readonly rest: AsyncIterator<StoredRecord>;
}

/** An instance covers the records that are stored when it is constructed, except those that are retracted later. */
export class WholeHistory {
  readonly #logs: PoolLogs;
  readonly #entries: PoolEntries;
  readonly #lengths: ReadonlyMap<string, number>;
  /** These entries, such as files, whispers and membership changes, are always in memory and need no reading. */
  readonly #residentEntries;
  #hasRelations = false;
  /**
   * Caches the result of the last `readEntries`. Each list is used only once, so that a later export cannot include a
   * message that has since been deleted.
   */
  #cache: { entries?: Entry[] | undefined; wires?: WireRecord[] | undefined } = {};

  constructor(logs: PoolLogs, entries: PoolEntries) {
    this.#logs = logs;
    this.#entries = entries;
    this.#lengths = new Map([...logs.logs()].map(({ key, length }) => [key, length]));
    this.#residentEntries = entries.window.timeline
      .items()
      .filter(({ entry }) => !isDroppable(entry));
  }

  /** Returns everybody who has ever joined the pool, including former members. */
  everJoined(): readonly PersonView[] {
    const changes = this.#residentEntries.map(({ entry }) => entry);
    return changes.filter(({ deviceId }) => deviceId === '').map(({ author }) => author);
  }

  /** Estimates the total size of the records from the newest records of each log. */
  async estimateBytes(): Promise<number> {
    let bytes = 0;
    for (const [key, length] of this.#lengths) {
      const page = await this.#logs.reader.read(
        key,
        Math.max(0, length - RECORDS_PER_READ),
        length,
      );
      for (const { wire } of page) {
        bytes += ((wire.record.length + (wire.body?.length ?? 0)) * length) / page.length;
      }
    }
    return Math.round(bytes);
  }

  /** Yields all records, oldest first. The records of one log stay in order, whatever times its author claims. */
  async *#records(): AsyncIterable<StoredRecord> {
    /** The array is sorted so that the log with the oldest next record comes last. */
    const open: LogCursor[] = [];
    const advance = async (rest: LogCursor['rest']) => {
      const { done, value: record } = await rest.next();
      if (done) return;
      const key = keyOf(record);
      const at = countBefore(open, (other) => compareKeys(other.key, key) > 0);
      open.splice(at, 0, { record, key, rest });
    };
    for (const [key, length] of this.#lengths) await advance(this.#recordsOf(key, length));
    for (let next = open.pop(); next !== undefined; next = open.pop()) {
      yield next.record;
      await advance(next.rest);
    }
  }

  async *#recordsOf(key: string, length: number): AsyncIterator<StoredRecord> {
    const count = this.#lengths.size <= FEW_LOGS ? RECORDS_PER_READ : RECORDS_PER_SHORT_READ;
    for (let from = 0; from < length; from += count) {
      yield* await this.#logs.reader.read(key, from, Math.min(length, from + count));
    }
  }

  /**
   * Reads the entries from the store. If the entries and their records fit into `keptBytesMax`, they are cached for
   * `entries` and `wires`.
   */
  async *readEntries(keptBytesMax = EXPORT_CACHE_BYTES_MAX): AsyncIterable<Entry> {
    this.#cache = {};
    let kept: { entries: Entry[]; wires: WireRecord[] } | undefined = { entries: [], wires: [] };
    let bytes = 0;
    const keep = (record: StoredRecord) => {
      // The size counts twice, because a message's text is both in the record and in its entry.
      bytes += 2 * sizeOf(record) + OBJECT_BYTES;
      if (bytes > keptBytesMax) kept = undefined;
      kept?.wires.push(record.wire);
    };
    for await (const entry of this.#allEntries(keep)) {
      // [CHAT-8] Invites that are only delivered through a pool are never shown in that pool.
      if (entry.kind === 'text' && (entry.isChatInvite || entry.addsTo)) continue;
      kept?.entries.push(entry);
      yield entry;
    }
    this.#cache = kept ?? {};
  }

  entries(): Iterable<Entry> | AsyncIterable<Entry> {
    const { entries } = this.#cache;
    this.#cache.entries = undefined;
    return entries ?? this.readEntries(0);
  }

  async *wires(): AsyncIterable<WireRecord> {
    const { wires } = this.#cache;
    this.#cache = {};
    if (wires !== undefined) yield* wires;
    else for await (const { wire } of this.#records()) yield wire;
  }

  /** Loads the edits and reactions of all messages by reading every device's second log. These relations stay in memory. */
  async #readRelations(): Promise<void> {
    for (const [key, length] of this.#lengths) {
      for (let from = 0; this.#logs.isSecond(key) && from < length; from += RECORDS_PER_READ) {
        await this.#logs.reader.readAndShow(key, from, from + RECORDS_PER_READ);
      }
    }
    this.#hasRelations = true;
  }

  async *#allEntries(onRecord: (record: StoredRecord) => void): AsyncIterable<Entry> {
    if (!this.#hasRelations) await this.#readRelations();
    const recent = new Map<string, Entry>();
    const oldest = recent.keys();
    const others = this.#residentEntries.values();
    const current = (entry: Entry) => this.#entries.find(entry.id) ?? entry;
    let other = others.next().value;
    for await (const record of this.#records()) {
      onRecord(record);
      const message = await this.#entries.stored.of(record, recent);
      if (message === undefined) continue;
      recent.set(toHex(record.id), message);
      if (recent.size > RECENT_MESSAGES) recent.delete(oldest.next().value ?? '');
      for (; other && compareKeys(other.key, keyOf(record)) < 0; other = others.next().value) {
        yield current(other.entry);
      }
      yield message;
    }
    for (; other; other = others.next().value) yield current(other.entry);
  }
}
