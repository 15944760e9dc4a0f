// Decides which entries of a pool are in memory: the newest entries, which the view shows, and all entries that are not
// messages. Older messages are only in the store. They are loaded by reading the logs backwards, always continuing with
// the log that has the newest record not yet loaded.

import { RECORDS_PER_READ, RECORDS_PER_SHORT_READ } from '../../records/limits.ts';
import type { DeviceLog, StoredRecord } from '../../records/logs/device-log.ts';
import { positionOfEntry } from '../../records/logs/entry-id.ts';
import {
  compareKeys,
  keyOf,
  Timeline,
  type TimelineItem,
  type TimelineKey,
} from '../../records/timeline.ts';
import type { Entry } from '../../view/entries.ts';
import {
  ENTRIES_ON_SCREEN_MIN,
  INITIAL_READS_MAX,
  INITIAL_RECORDS,
  LATE_ENTRIES_MAX,
} from '../limits.ts';
import { EarlierEntries } from './earlier-entries.ts';

/** Messages are dropped only once the window has grown by this fraction of its size, so that the total work is linear. */
const OVERSIZE_FRACTION = 1 / 20;
const AFTER_ALL: TimelineKey = { ms: Number.POSITIVE_INFINITY, counter: 0, device: '', seq: 0 };

export interface EntryWindowDeps {
  /** The maximum number of entries in the view at first, and the maximum that `showOlder` adds. */
  readonly size: number;
  /** Returns how many entries, up to `size`, are needed before the user asks for older entries. */
  unshownSize(): number;
  lengthOf(logKey: string): number;
  /** Reads records, and inserts their entries before the promise resolves. */
  read(logKey: string, from: number, to: number): Promise<readonly StoredRecord[]>;
  /** Records from before this time need not be read. */
  startMs(): number;
  /** Returns true if the message must stay in memory, however old it is. */
  isKept(entry: Entry): boolean;
  /** Called when a message has been dropped from memory. */
  onDropped(entryId: string): void;
  changed(): void;
  /** Called when the store could not be read. */
  failed(cause: unknown): void;
}

/** Describes the older part of a log, whose messages may not be in memory. */
interface UnloadedLogPart {
  readonly logKey: string;
  readonly length: number;
  /** No message in this part is newer than this key, unless its author's clock went back. */
  readonly newest: TimelineKey;
}

export class EntryWindow {
  readonly timeline = new Timeline();
  readonly earlier = new EarlierEntries(this.timeline, () => this.#onJumped());
  isReading = false;
  readonly #deps: EntryWindowDeps;
  readonly #older = new Map<string, UnloadedLogPart>();
  /**
   * The newest of the logs' unloaded parts, which is read next. Entries in memory that are older than its newest record
   * are not shown, because messages between them may still be missing.
   */
  #next: UnloadedLogPart | undefined;
  /** The entries that have arrived since the view was last published. */
  #arrived: TimelineItem[] = [];
  #shownSize: number | undefined;
  #lengthAfterDrop = 0;
  #filled: Promise<void> = Promise.resolve();
  #state: 'opening' | 'open' | 'closed' = 'opening';

  constructor(deps: EntryWindowDeps) {
    this.#deps = deps;
  }

  get #size(): number {
    const size = Math.min(this.#deps.size, this.#deps.unshownSize());
    if (this.#shownSize === undefined) return size;
    // `unshownSize` falls as unread messages are read. The size must not follow it while the pool is shown, or entries
    // would vanish from the screen.
    this.#shownSize = Math.max(this.#shownSize, size);
    return this.#shownSize;
  }

  /** Reads enough entries to show the pool, and the rest afterwards. The newest record of each log must already be inserted. */
  async open(logs: Iterable<DeviceLog>): Promise<void> {
    for (const { key: logKey, length, newest } of logs) {
      if (newest === undefined) this.#older.set(logKey, { logKey, length, newest: AFTER_ALL });
      else this.#setOlder(logKey, newest);
    }
    this.#findNext();
    const first = Math.min(INITIAL_RECORDS, this.#size);
    for (let reads = 0; reads < INITIAL_READS_MAX && this.#hasFewerThan(first); reads++) {
      await this.#readNext();
    }
    this.#state = 'open';
    this.fill();
  }

  /** Reads the logs once more from their ends. */
  async readAgain(logs: Iterable<DeviceLog>): Promise<void> {
    await this.#filled;
    for (const { key: logKey, length } of logs) {
      this.#older.set(logKey, { logKey, length, newest: AFTER_ALL });
    }
    this.#findNext();
    this.fill();
    await this.#filled;
  }

  get isClosed(): boolean {
    return this.#state === 'closed';
  }

  close(): void {
    this.#state = 'closed';
  }

  /** Returns the entries that are shown. The same array is returned until the entries change. */
  newest(): readonly Entry[] {
    return this.timeline.newest(Math.min(this.#size, this.#gaplessCount));
  }

  /** Resolves once no records are being read. */
  get filled(): Promise<void> {
    return this.#filled;
  }

  /** Returns true if every record from this key's time on has been read from the store. */
  covers(key: TimelineKey): boolean {
    // Before `open`, `#next` is undefined although nothing has been read yet.
    if (this.#next === undefined) return this.#state !== 'opening';
    return compareKeys(key, this.#next.newest) >= 0;
  }

  onArrived(item: TimelineItem): void {
    if (this.#arrived.length < LATE_ENTRIES_MAX) this.#arrived.push(item);
  }

  /** Returns the entries that have arrived since `onPublished` and are older than all shown entries. */
  late(): readonly Entry[] {
    const { length } = this.timeline;
    const from = length - this.newest().length;
    const [oldest] = this.timeline.items(from, from + 1);
    const isLate = ({ key }: TimelineItem) => compareKeys(key, oldest?.key ?? AFTER_ALL) < 0;
    return this.#arrived.filter(isLate).map(({ entry }) => entry);
  }

  onPublished(): void {
    this.#arrived = [];
  }

  get hasOlder(): boolean {
    return this.#next !== undefined || this.timeline.length > this.#size;
  }

  onShown(): void {
    if (this.#shownSize !== undefined) return;
    this.#shownSize = Math.min(this.#deps.size, Math.max(this.#size, ENTRIES_ON_SCREEN_MIN));
    this.fill();
    this.#deps.changed();
  }

  showOlder(): void {
    if (!this.hasOlder || this.#hasFewerThan(this.#size)) return;
    // A small window only doubles, because reading a full `size` of entries keeps the page busy for many seconds.
    this.#shownSize = this.#size + Math.min(this.#size, this.#deps.size);
    this.fill();
    this.#deps.changed();
  }

  insert(items: readonly TimelineItem[]): void {
    this.timeline.insertAll(items);
    // Nothing is dropped during a read, which would then mark the dropped messages of its log as loaded.
    if (this.#state === 'open' && !this.isReading) this.#dropOldest();
  }

  #onJumped(): void {
    this.#lengthAfterDrop = 0;
    this.insert([]);
    this.#deps.changed();
  }

  /** Starts reading older entries if the view is not full. */
  fill(): void {
    if (this.#state !== 'open' || this.isReading || !this.#hasFewerThan(this.#size)) return;
    this.isReading = true;
    this.#filled = this.#fill();
  }

  async #fill(): Promise<void> {
    try {
      while (this.#state === 'open' && this.#hasFewerThan(this.#size)) await this.#readNext();
    } catch (cause) {
      this.#older.clear();
      this.#next = undefined;
      if (this.#state === 'open') this.#deps.failed(cause);
    }
    this.isReading = false;
    this.#deps.changed();
  }

  get #gaplessCount(): number {
    const { timeline } = this;
    return this.#next === undefined ? timeline.length : timeline.countFrom(this.#next.newest);
  }

  #hasFewerThan(count: number): boolean {
    return this.#next !== undefined && this.#gaplessCount < count;
  }

  async #readNext(): Promise<void> {
    if (this.#next === undefined) return;
    const { logKey } = this.#next;
    const length = this.#deps.lengthOf(logKey);
    const to = Math.min(this.#next.length, length);
    // With many authors, few records of each log are among the newest, so the reads of a log start short and grow.
    const count = Math.min(Math.max(2 * (length - to), RECORDS_PER_SHORT_READ), RECORDS_PER_READ);
    const [oldest] = await this.#deps.read(logKey, Math.max(0, to - count), to);
    // If the read returned no records, the log has become shorter, and is read again from its new end.
    if (oldest !== undefined) this.#setOlder(logKey, oldest);
    else if (to === 0) this.#older.delete(logKey);
    this.#findNext();
    this.#dropOldest();
    this.#deps.changed();
  }

  /** Marks the records before `record` in its log as not loaded. All records from `record` on are in memory. */
  #setOlder(logKey: string, record: StoredRecord): void {
    const length = record.header.seq;
    if (length === 0) this.#older.delete(logKey);
    else this.#older.set(logKey, { logKey, length, newest: keyOf(record) });
  }

  #dropOldest(): void {
    const { timeline } = this;
    if (
      timeline.length <=
      Math.max(this.#lengthAfterDrop, this.#size) + this.#size * OVERSIZE_FRACTION
    )
      return;
    const isDropped = (entry: Entry) =>
      isDroppable(entry) && !this.#deps.isKept(entry) && !this.earlier.keeps(entry);
    for (const { key, entry } of timeline.removeOldest(timeline.length - this.#size, isDropped)) {
      this.#deps.onDropped(entry.id);
      const [logKey, seq] = positionOfEntry(entry.id);
      const older = this.#older.get(logKey);
      const isCovered = older !== undefined && seq < older.length;
      const newest = isCovered && compareKeys(older.newest, key) > 0 ? older.newest : key;
      this.#older.set(logKey, { logKey, length: isCovered ? older.length : seq + 1, newest });
    }
    this.#lengthAfterDrop = timeline.length;
    this.#findNext();
  }

  #findNext(): void {
    let next: UnloadedLogPart | undefined;
    for (const older of this.#older.values()) {
      if (next === undefined || compareKeys(older.newest, next.newest) > 0) next = older;
    }
    this.#next = next !== undefined && next.newest.ms >= this.#deps.startMs() ? next : undefined;
  }
}

/** Returns true if entries of this kind may be dropped from memory once they are not among the newest. */
export function isDroppable(entry: Entry): boolean {
  if (entry.kind === 'text') return entry.whisperTo === undefined;
  return entry.kind === 'retracted' || entry.kind === 'unreadable';
}
