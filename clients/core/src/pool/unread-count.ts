// Counts entries of others that the person has not seen on any device. Saved across restarts. Read marks are lengths of
// logs, not times, because an old message may arrive after newer ones have been read.

import {
  array,
  decodeCbor,
  encodeCbor,
  map,
  oneOf,
  type Ref,
  text,
  tuple,
  uint,
} from '@rockpool/protocol';
import { RECORD_LOGS_MAX } from '../limits.ts';
import { recordPlace } from '../messages/entry-id.ts';
import type { Platform } from '../ports.ts';
import type { PoolValues } from '../sharing/pool-values.ts';
import { rowKeys } from '../store/row-keys.ts';
import type { RowWriter } from '../store/row-writer.ts';

const totalShape = map({ v: oneOf(1), unread: uint() });
/** Log key, count, and the seq after the newest unread entry. */
const logsShape = array(tuple(text(128), uint(), uint()), RECORD_LOGS_MAX);
const ROW_BYTES_MAX = 2 * 1024 * 1024;
const SAVE_DELAY_MS = 300;

export interface UnreadCountHost {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly pool: Ref;
  readonly values: Pick<PoolValues, 'readLength' | 'markRead'>;
  /** The lengths of all logs that are stored here. */
  lengths(): Iterable<readonly [logKey: string, length: number]>;
  /** The person has read these logs up to these lengths on this device. */
  onRead(lengths: readonly (readonly [logKey: string, length: number])[]): void;
}

export class UnreadCount {
  readonly #host: UnreadCountHost;
  readonly #byLog = new Map<string, { count: number; end: number }>();
  /** Includes what the first release counted, which belongs to no log. */
  #stored = 0;
  /** Ids of unseen entries that are not stored yet. They are not saved, because they arrive again after a restart. */
  readonly #early = new Set<string>();
  /** Read marks that are not shared yet, by log. */
  readonly #seen = new Map<string, number>();
  #onScreen = false;
  #cancelSave: (() => void) | undefined;

  constructor(host: UnreadCountHost) {
    this.#host = host;
  }

  get count(): number {
    return this.#stored + this.#early.size;
  }

  async load(): Promise<void> {
    const { platform, pool } = this.#host;
    const totalRow = await platform.store.get(rowKeys.pool(pool[1]));
    const total = totalRow && decodeCbor(totalRow, totalShape, ROW_BYTES_MAX);
    if (total?.ok) this.#stored = total.value.unread;
    const logsRow = await platform.store.get(rowKeys.unread(pool[1]));
    const logs = logsRow && decodeCbor(logsRow, logsShape, ROW_BYTES_MAX);
    for (const [key, count, end] of logs?.ok ? logs.value : [])
      this.#byLog.set(key, { count, end });
    this.onMarksChanged();
  }

  addEarly(id: string): void {
    if (this.#isUnread(id)) this.#early.add(id);
  }

  /** Counts a stored entry, unless it was seen before. */
  add(id: string): void {
    this.#early.delete(id);
    if (!this.#isUnread(id)) return;
    const [logKey, seq] = recordPlace(id);
    const { count = 0, end = 0 } = this.#byLog.get(logKey) ?? {};
    this.#byLog.set(logKey, { count: count + 1, end: Math.max(end, seq + 1) });
    this.#stored++;
    this.#saveSoon();
  }

  /** An entry that arrives in the pool on screen is read at once. */
  #isUnread(id: string): boolean {
    const [logKey, seq] = recordPlace(id);
    if (this.#onScreen) this.#mark(logKey, seq + 1);
    return seq >= this.#readLength(logKey);
  }

  /** True if the count changed. */
  setOnScreen(onScreen: boolean): boolean {
    this.#onScreen = onScreen;
    if (!onScreen) return false;
    for (const [logKey, length] of this.#host.lengths()) this.#mark(logKey, length);
    // Whispers are in second logs.
    for (const [logKey, { end }] of this.#byLog) this.#mark(logKey, end);
    for (const [logKey, seq] of [...this.#early].map(recordPlace)) this.#mark(logKey, seq + 1);
    if (this.count === 0) return false;
    this.#stored = 0;
    this.#byLog.clear();
    this.#early.clear();
    this.#saveSoon();
    return true;
  }

  /** Subtracts what the person has read on other devices. */
  onMarksChanged(): void {
    for (const id of this.#early) if (!this.#isUnread(id)) this.#early.delete(id);
    for (const [logKey, unread] of this.#byLog) {
      const left = Math.min(unread.count, Math.max(0, unread.end - this.#readLength(logKey)));
      if (left === unread.count) continue;
      this.#stored = Math.max(0, this.#stored - (unread.count - left));
      unread.count = left;
      if (left === 0) this.#byLog.delete(logKey);
      this.#saveSoon();
    }
  }

  #readLength(logKey: string): number {
    return Math.max(this.#seen.get(logKey) ?? 0, this.#host.values.readLength(logKey));
  }

  #mark(logKey: string, length: number): void {
    if (length <= this.#readLength(logKey)) return;
    this.#seen.set(logKey, length);
    this.#saveSoon();
  }

  #saveSoon(): void {
    this.#cancelSave ??= this.#host.platform.clock.after(SAVE_DELAY_MS, () => this.save());
  }

  /** If the store is full, marks come back from the other devices. */
  save(): void {
    const { writer, pool, values } = this.#host;
    this.#cancelSave?.();
    this.#cancelSave = undefined;
    const logs = [...this.#byLog].map(([key, { count, end }]) => [key, count, end]);
    void Promise.allSettled([
      writer.put(rowKeys.pool(pool[1]), encodeCbor({ v: 1, unread: this.#stored })),
      writer.put(rowKeys.unread(pool[1]), encodeCbor(logs)),
      ...[...this.#seen].map(([logKey, length]) => values.markRead(logKey, length)),
    ]);
    this.#host.onRead([...this.#seen]);
    this.#seen.clear();
  }
}
