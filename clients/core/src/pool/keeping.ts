// Which messages this device keeps and passes on: it deletes those that are too old, and sends newcomers no earlier ones
// if the rules say so. Headers always stay, because they link the logs.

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
import type { Rules } from '../conversation/rules.ts';
import { EXPIRY_CHECK_MS, RECORD_LOGS_MAX } from '../limits.ts';
import { type HeldRecord, shownTime } from '../messages/device-log.ts';
import type { PoolLogs } from '../messages/pool-logs.ts';
import { secondBodyOf } from '../messages/second-body.ts';
import type { Platform } from '../ports.ts';
import type { Session } from '../session/session.ts';
import { rowKeys } from '../store/row-keys.ts';
import type { RowWriter } from '../store/row-writer.ts';
import type { RecordAuthors } from './record-authors.ts';

const DAY_MS = 24 * 3600 * 1000;
const CONTENT_KINDS = ['text', 'file', 'edit', 'whisper'];
/** `done`: by log, the number of records at its start whose bodies are deleted. */
const rowShape = map({
  v: oneOf(1),
  days: uint(),
  deletedBeforeMs: uint(),
  done: array(tuple(text(128), uint()), 2 * RECORD_LOGS_MAX),
});
const ROW_BYTES_MAX = 4 * 1024 * 1024;

export interface KeepingHost {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly session: Pick<Session, 'nowMs' | 'isClockRight'>;
  readonly pool: Ref;
  /** This device (hex). */
  readonly device: string;
  readonly rules: Rules;
  readonly authors: RecordAuthors;
  logs(): PoolLogs;
}

export class Keeping {
  /** How long this device keeps the pool's messages; 0: as long as the pool does. */
  daysHere = 0;
  readonly #host: KeepingHost;
  /** Never goes back, so that what was deleted is not fetched again. */
  #deletedBeforeMs = 0;
  #done = new Map<string, number>();
  #running: Promise<unknown> | undefined;
  #cancelCheck: (() => void) | undefined;
  #isStopped = false;

  constructor(host: KeepingHost) {
    this.#host = host;
  }

  async load(): Promise<void> {
    const row = await this.#host.platform.store.get(rowKeys.keeping(this.#host.pool[1]));
    const decoded = row && decodeCbor(row, rowShape, ROW_BYTES_MAX);
    if (!decoded?.ok) return;
    this.daysHere = decoded.value.days;
    this.#deletedBeforeMs = decoded.value.deletedBeforeMs;
    this.#done = new Map(decoded.value.done);
  }

  /** Begins to delete once `ready` resolves. */
  start(ready: Promise<unknown>): void {
    this.#running = ready;
    this.check();
  }

  /** Resolves once the store is not used any more. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelCheck?.();
    await this.#running;
  }

  async setDaysHere(days: number): Promise<void> {
    this.daysHere = days;
    await this.#save();
    this.check();
  }

  /** This device has no messages from before this time, and need not look for any. */
  get startMs(): number {
    return Math.max(this.#deletedBeforeMs, this.#hiddenJoin(this.#host.device)?.timeMs ?? 0);
  }

  /** [CON-5] */
  isExpired(record: HeldRecord): boolean {
    return shownTime(record).ms < this.#deletedBeforeMs && hasContent(record);
  }

  /** [CON-4] Whether a device (hex) is not sent the body of this record. */
  isWithheld(record: HeldRecord, device = this.#host.device): boolean {
    const join = this.#hiddenJoin(device);
    const { poolSeq, ms } = record.header;
    // Neither suffices alone: first logs may cite an old link, and a clock may be behind.
    return join !== undefined && poolSeq < join.seq && ms < join.timeMs && hasContent(record);
  }

  /** The records as a device (hex) gets them. */
  async sentTo(device: string, records: readonly HeldRecord[]): Promise<readonly HeldRecord[]> {
    if (this.#hiddenJoin(device) === undefined) return records;
    const sent = records.map(async (record) => {
      const body = record.header.kind === 'edit' ? secondBodyOf(record) : undefined;
      const edited = body?.kind === 'edit' && (await this.#host.logs().reader.find(body.of));
      const isWithheld = [record, edited].some((it) => it && this.isWithheld(it, device));
      return isWithheld ? { ...record, wire: { record: record.wire.record } } : record;
    });
    return Promise.all(sent);
  }

  #hiddenJoin(device: string) {
    const { rules, authors } = this.#host;
    const join = rules.current.history === 'all' ? undefined : authors.joinOf(device);
    return join !== undefined && rules.hidesHistoryFrom(join.seq) ? join : undefined;
  }

  /** Deletes what has become too old. To be called when the rules change, and when the servers' time is known. */
  check(): void {
    if (this.#running === undefined || this.#isStopped) return;
    this.#cancelCheck?.();
    // If the store fails, the next check goes on at the same place.
    this.#running = this.#running.then(() => this.#deleteExpired()).catch(() => {});
    if (this.#days === undefined) return;
    this.#cancelCheck = this.#host.platform.clock.after(EXPIRY_CHECK_MS, () => this.check());
  }

  get #days(): number | undefined {
    const limits = [this.daysHere, this.#host.rules.current.keptDays].filter((days) => days > 0);
    return limits.length === 0 ? undefined : Math.min(...limits);
  }

  async #deleteExpired(): Promise<void> {
    const { session, logs } = this.#host;
    const days = this.#days;
    // A clock that is a month ahead must not delete a month of messages.
    if (days === undefined || !session.isClockRight || this.#isStopped) return;
    const beforeMs = Math.floor(session.nowMs()) - days * DAY_MS;
    this.#deletedBeforeMs = Math.max(this.#deletedBeforeMs, beforeMs);
    await this.#save();
    for (const { key } of [...logs().logs()]) {
      for (let from = -1; !this.#isStopped && from < (this.#done.get(key) ?? 0); ) {
        from = this.#done.get(key) ?? 0;
        this.#done.set(key, await logs().deleteBefore(key, from, this.#deletedBeforeMs));
      }
    }
    await this.#save();
  }

  #save(): Promise<void> {
    const done = [...this.#done].filter(([, length]) => length > 0);
    const row = { v: 1, days: this.daysHere, deletedBeforeMs: this.#deletedBeforeMs, done };
    return this.#host.writer.put(rowKeys.keeping(this.#host.pool[1]), encodeCbor(row));
  }
}

function hasContent({ header }: HeldRecord): boolean {
  return CONTENT_KINDS.includes(header.kind);
}
