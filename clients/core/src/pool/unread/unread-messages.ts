// Tracks the messages from other people in a pool that the user has not seen on any device. Messages are identified by
// their positions in the logs, not by times, because an old message may arrive after newer messages were read.

import type { Ref } from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { Soon } from '../../base/soon.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import type { Position } from '../../records/logs/device-log.ts';
import { entryId, positionOfEntry } from '../../records/logs/entry-id.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import type { Entry } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';
import { AbsentMessages } from './absent-messages.ts';
import { type Lengths, type MarkerValues, ReadMarkers } from './read-markers.ts';
import { has, intersection, type Run, type Runs, sizeOf, withoutRun, withRun } from './runs.ts';
import {
  absentRow,
  countedEntries,
  type LegacyUnreadCounts,
  loadUnread,
  unreadRow,
} from './stored-unread.ts';

const SAVE_DELAY_MS = 300;

export interface UnreadMessagesDeps {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly pool: Ref;
  readonly values: MarkerValues;
  logs(): PoolLogs;
  /** Returns true if the entry counts as unread until it is shown. */
  isNew(entry: Entry | undefined): entry is Entry;
  isBlocked(logKey: string): boolean;
  changed(): void;
  /** Called when the user has read these logs up to these lengths on this device. */
  onRead(lengths: Lengths): void;
}

type UnreadView = Pick<PoolView, 'unread' | 'unreadRuns'>;

export class UnreadMessages {
  readonly #deps: UnreadMessagesDeps;
  readonly #markers: ReadMarkers;
  readonly #byLog = new Map<string, Runs>();
  /** For each log key, the messages that other devices' read markers have marked as read since the pool was opened. */
  readonly #readElsewhere = new Map<string, Runs>();
  readonly #absent = new AbsentMessages();
  /** Saves new unread messages at once, because after a restart every message counts as read unless saved as unread. */
  readonly #saveUnread: Soon;
  #isAbsentSaved = true;
  /** The counts that a release up to 0.2.0 stored, until `migrate` has found their messages. */
  #legacyCounts: LegacyUnreadCounts | undefined;
  #hasLegacyRows = false;
  #view: UnreadView | undefined;
  #onScreen = false;
  #cancelSave: (() => void) | undefined;

  constructor(deps: UnreadMessagesDeps) {
    this.#deps = deps;
    this.#saveUnread = new Soon(deps.platform.clock, 0, () => this.save());
    this.#markers = new ReadMarkers(deps.values);
  }

  /** Returns the same object until something changes. */
  view(): UnreadView {
    this.#view ??= {
      unread: sizeOf([...this.#byLog.values()].flat()) + (this.#legacyCounts?.total ?? 0),
      ...(this.#byLog.size > 0 && { unreadRuns: Object.fromEntries(this.#byLog) }),
    };
    return this.#view;
  }

  async load(): Promise<void> {
    const { platform, pool } = this.#deps;
    const { logs, readHere, reused, absent, former } = await loadUnread(platform.store, pool[1]);
    for (const [logKey, runs] of readHere) this.#markers.readHere.set(logKey, runs);
    for (const [logKey, runs] of reused)
      for (const run of runs) this.#markers.addVacated(logKey, run);
    for (const [logKey, runs] of logs) this.#byLog.set(logKey, runs);
    for (const [logKey, runs] of absent) this.#absent.byLog.set(logKey, runs);
    this.#legacyCounts = former;
    this.#hasLegacyRows = former !== undefined;
    this.#view = undefined;
    this.onReadMarkersChanged();
  }

  get needsMigration(): boolean {
    return this.#legacyCounts !== undefined;
  }

  /**
   * Converts the unread counts of a release up to 0.2.0 into positions of messages. `entries` are the entries that the
   * release has stored, oldest first.
   */
  migrate(entries: readonly Entry[]): void {
    const former = this.#legacyCounts;
    if (former === undefined) return;
    this.#forgetLegacyCounts();
    const updates = entries.filter(this.#deps.isNew).map(({ id }) => id);
    for (const id of countedEntries(former, updates)) this.#add(id);
  }

  /**
   * Must be called when a record has arrived or a whisper has been decrypted. `isHistory` is true if the message was
   * written before the user joined.
   */
  add(entry: Entry | undefined, isHistory = false): void {
    if (entry === undefined || entry.kind === 'retracted') return;
    const [logKey, seq] = positionOfEntry(entry.id);
    if (this.#absent.remove(logKey, [seq, seq + 1])) this.#onAbsentChanged();
    if (!this.#deps.isNew(entry)) return;
    // A message from before the join is marked as read, so that the user's other devices count it as read too.
    if (isHistory) this.#markRead(logKey, [seq, seq + 1]);
    else this.#add(entry.id);
    if (!isHistory && !this.#onScreen) this.#saveUnread.request();
  }

  /** Tracks another person's message that has arrived but cannot be shown, or cannot be shown yet. */
  addAbsent([logKey, seq]: Position): void {
    if (has(this.#markers.of(logKey), seq)) return;
    this.#absent.add(logKey, [seq, seq + 1]);
    this.#onAbsentChanged();
  }

  /** Handles a message that was deleted, has expired or no longer counts. If an unread message comes back, it is still unread. */
  onRemoved(position: Position): void {
    const [logKey, seq] = position;
    if (has(this.#byLog.get(logKey) ?? [], seq)) this.addAbsent(position);
    this.remove(logKey, [seq, seq + 1]);
  }

  #onAbsentChanged(): void {
    this.#isAbsentSaved = false;
    this.#saveSoon();
  }

  #add(id: string): void {
    const [logKey, seq] = positionOfEntry(id);
    if (this.#onScreen) this.#readUpTo(logKey, [seq, seq + 1]);
    if (!has(this.#markers.of(logKey), seq))
      this.#set(logKey, withRun(this.#byLog.get(logKey) ?? [], [seq, seq + 1]));
    else if (!this.#onScreen) this.#trackReadElsewhere(logKey, [[seq, seq + 1]]);
  }

  #trackReadElsewhere(logKey: string, runs: Runs): void {
    this.#readElsewhere.set(logKey, runs.reduce(withRun, this.#readElsewhere.get(logKey) ?? []));
  }

  remove(logKey: string, run: Run): void {
    const elsewhere = this.#readElsewhere.get(logKey);
    if (elsewhere !== undefined) this.#readElsewhere.set(logKey, withoutRun(elsewhere, run));
    const runs = this.#byLog.get(logKey);
    if (runs !== undefined) this.#set(logKey, withoutRun(runs, run));
  }

  /**
   * Handles a record that a restored device has moved. If the record was read on this device, its copies count as read
   * too, but the record that takes its place does not.
   */
  onReplaced([logKey, seq]: Position, copies: readonly Position[]): void {
    if (!this.#markers.vacate(logKey, seq)) return;
    for (const [key, at] of copies) this.#markRead(key, [at, at + 1]);
    this.#saveSoon();
  }

  /**
   * [REC-11] Decides whether a message is read after it has taken the position of a moved record. If the read marker
   * for that position arrived together with the move, it may refer to the moved record, so the message becomes unread.
   * If the message was read before the move arrived, it stays read.
   */
  judgeVacated(): void {
    const logs = this.#deps.logs();
    for (const logKey of this.#markers.logsWithVacated) {
      const { newest, length = 0 } = logs.log(logKey) ?? {};
      // A log is skipped until the move has been applied here, because the old records may still be at those positions.
      if (newest === undefined || !logs.hasMoved(logKey) || logs.isMoved(logKey, newest.id))
        continue;
      const vacated = intersection(this.#markers.vacated(logKey), [[0, length]]);
      const doubted = intersection(vacated, this.#readElsewhere.get(logKey) ?? []);
      const unread = doubted.reduce(withRun, this.#byLog.get(logKey) ?? []);
      if (doubted.length > 0) this.#set(logKey, unread);
      for (const run of [...unread, ...this.#absent.of(logKey)].reduce(withoutRun, vacated)) {
        this.#markers.addReadAgain(logKey, run);
        this.#saveSoon();
      }
    }
  }

  markShown(entryIds: readonly string[]): void {
    for (const [logKey, seq] of entryIds.map(positionOfEntry)) {
      if (has(this.#byLog.get(logKey) ?? [], seq)) this.#markRead(logKey, [seq, seq + 1]);
    }
  }

  /** Returns the ids of the unread messages, without the whispers. */
  idsInFirstLogs(): string[] {
    const logs = this.#deps.logs();
    return [...this.#byLog].flatMap(([logKey, runs]) =>
      (logs.isSecond(logKey) ? [] : runs).flatMap(([from, to]) =>
        Array.from({ length: to - from }, (_, at) => entryId(logKey, from + at)),
      ),
    );
  }

  /**
   * Marks whole logs as read. In "My devices", a message is unread on the user's other devices until they show it, or
   * until the user opens the pool again on the device that wrote it.
   */
  markLogs(logKeys: readonly string[]): void {
    for (const logKey of logKeys) this.#markRead(logKey, [0, this.#lengthOf(logKey)]);
  }

  #lengthOf(logKey: string): number {
    return this.#deps.logs().log(logKey)?.length ?? 0;
  }

  markAll(): void {
    if (this.#legacyCounts !== undefined) this.#forgetLegacyCounts();
    const logs = this.#deps.logs();
    for (const { key, length } of logs.logs())
      if (!logs.isSecond(key)) this.#markRead(key, [0, length]);
    // The remaining unread runs are marked too, because whispers are in second logs, and the newest messages may be
    // shown before they are stored.
    for (const [logKey, runs] of this.#byLog) for (const run of runs) this.#readUpTo(logKey, run);
  }

  /**
   * Marks a run and all earlier messages as read, except the messages in the gap before a loose record, which must be
   * unread when they arrive.
   */
  #readUpTo(logKey: string, [from, to]: Run): void {
    this.#markRead(logKey, [this.#deps.logs().looseAt([logKey, to - 1]) ? from : 0, to]);
  }

  /**
   * While the pool is on the screen, all its messages count as read. This mode is for programs that do not report which
   * entries they show.
   */
  setOnScreen(onScreen: boolean): void {
    this.#onScreen = onScreen;
    if (onScreen) this.markAll();
  }

  /**
   * Drops the unread messages of blocked people. Those messages are hidden, so the user could never read the messages
   * that arrived before the block.
   */
  dropBlocked(): void {
    for (const logKey of [...this.#byLog.keys()])
      if (this.#deps.isBlocked(logKey)) this.#set(logKey, []);
  }

  /** Removes from the unread messages what the user has read on other devices. */
  onReadMarkersChanged(): void {
    if (this.#markers.update()) this.#saveSoon();
    for (const [logKey, runs] of this.#byLog) {
      const read = intersection(runs, this.#markers.of(logKey));
      if (read.length > 0) this.#trackReadElsewhere(logKey, read);
      this.#set(logKey, read.reduce(withoutRun, runs));
    }
    this.judgeVacated();
    for (const logKey of [...this.#absent.byLog.keys()]) {
      for (const run of this.#markers.of(logKey))
        if (this.#absent.remove(logKey, run)) this.#onAbsentChanged();
    }
  }

  /**
   * Resolves with the oldest unread message. Drops older messages that no longer count as unread, such as those of
   * somebody who has since been muted.
   */
  async first(entryAt: (id: string) => Promise<Entry | undefined>): Promise<Entry | undefined> {
    const firsts = await Promise.all([...this.#byLog.keys()].map((it) => this.#first(it, entryAt)));
    return firsts.filter((it) => it !== undefined).sort((a, b) => a.timeMs - b.timeMs)[0];
  }

  async #first(logKey: string, entryAt: (id: string) => Promise<Entry | undefined>) {
    const next = () => this.#byLog.get(logKey)?.[0]?.[0];
    for (let seq = next(); seq !== undefined; seq = next()) {
      const entry = await entryAt(entryId(logKey, seq));
      if (this.#deps.isNew(entry)) return entry;
      this.remove(logKey, [seq, seq + 1]);
    }
    return undefined;
  }

  #markRead(logKey: string, run: Run): void {
    for (const shown of this.#absent.of(logKey).reduce(withoutRun, [run]))
      if (this.#markers.add(logKey, shown)) this.#saveSoon();
    this.remove(logKey, run);
  }

  #set(logKey: string, runs: Runs): void {
    if (runs === this.#byLog.get(logKey)) return;
    if (runs.length === 0) this.#byLog.delete(logKey);
    else this.#byLog.set(logKey, runs);
    this.#changed();
  }

  #forgetLegacyCounts(): void {
    this.#legacyCounts = undefined;
    this.#changed();
  }

  #changed(): void {
    this.#view = undefined;
    this.#saveSoon();
    this.#deps.changed();
  }

  #saveSoon(): void {
    this.#cancelSave ??= this.#deps.platform.clock.after(SAVE_DELAY_MS, () => this.save());
  }

  /** Saves the unread positions. If the store is full, the next change tries again. */
  save(): void {
    const { writer, logs, onRead } = this.#deps;
    const [, pool] = this.#deps.pool;
    this.#cancelSave?.();
    this.#cancelSave = undefined;
    // Records that are not stored yet are left out, because they arrive again after a restart.
    const stored = [...this.#byLog].map(
      ([key, runs]) => [key, withoutRun(runs, [logs().reachOf(key), Infinity])] as const,
    );
    const row = unreadRow(stored, [...this.#markers.readHere]);
    const writes = [writer.put(rowKeys.unreadRuns(pool), row)];
    if (!this.#isAbsentSaved) {
      this.#isAbsentSaved = true;
      const saving = writer.put(rowKeys.absentRuns(pool), absentRow([...this.#absent.byLog]));
      writes.push(
        saving.catch(() => {
          this.#isAbsentSaved = false;
        }),
      );
    }
    if (this.#hasLegacyRows && this.#legacyCounts === undefined) {
      this.#hasLegacyRows = false;
      for (const key of [rowKeys.pool(pool), rowKeys.unread(pool)]) {
        writes.push(writer.put(key, undefined));
      }
    }
    // The store logs its own failure, and the next change writes these rows again.
    void Promise.allSettled(writes);
    const withoutUnread = (key: string) =>
      this.needsMigration
        ? 0
        : Math.min(this.#lengthOf(key), this.#byLog.get(key)?.[0]?.[0] ?? Infinity);
    // `#absent` lacks the records whose bodies were already missing before the program was updated, so everything from
    // the first missing body on counts as absent too.
    const absentIn = (key: string) => {
      const [absent, first] = [this.#absent.of(key), logs().missingBodies.first(key)];
      return has(absent, first) ? absent : withRun(absent, [first, Infinity]);
    };
    onRead(this.#markers.share(withoutUnread, absentIn));
  }
}
