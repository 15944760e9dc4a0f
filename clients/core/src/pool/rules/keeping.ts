// Decides which messages this device stores and passes on. It deletes expired messages, and withholds earlier messages
// from newcomers if the pool hides its history. Record headers always stay, because they form each log's hash chain.

import type { SerialQueue } from '@rockpool/async/serial-queue';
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
import { kindPropertiesOf } from '@rockpool/protocol/conversation';
import { logOf } from '../../base/log.ts';
import type { Scope } from '../../base/scope.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import type { Session } from '../../net/session/session.ts';
import { RECORD_LOGS_MAX } from '../../records/limits.ts';
import { type StoredRecord, shownTime } from '../../records/logs/device-log.ts';
import { isExpiringRelation, parentMessageOf } from '../../records/logs/expiring-relations.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import {
  EXPIRY_CHECK_MS,
  EXPIRY_NAMESPACE_PAUSES_MAX,
  EXPIRY_PAUSE_MS,
  EXPIRY_PAUSES_MAX,
} from '../limits.ts';
import type { OpenedChat } from '../members/chat-chain.ts';
import type { Absence, RecordAuthors } from '../members/record-authors.ts';
import { DAY_MS, type Rules, type Written } from './rules.ts';

/** For each log, `done` has the number of records at the log's start whose bodies are deleted. */
const rowSchema = map({
  v: oneOf(1),
  days: uint(),
  hereBeforeMs: uint(),
  deletedBeforeMs: uint(),
  done: array(tuple(text(128), uint()), 2 * RECORD_LOGS_MAX),
});
/**
 * The prefix of the keys in `done`. Release 0.2.0 stored keys without the prefix and did not delete relations, so those
 * logs are processed again.
 */
const DONE_KEY_PREFIX = '2:';
/** This key is in `done` once this device has deleted the messages that it had received from the time before its user joined. */
const DONE_WITHHELD = `${DONE_KEY_PREFIX}withheld`;
const ROW_BYTES_MAX = 4 * 1024 * 1024;

export interface KeepingDeps {
  readonly scope: Scope;
  readonly writer: RowWriter;
  readonly session: Pick<Session, 'nowMs' | 'isClockRight'>;
  readonly pool: Ref;
  /** This device's id, in hex. */
  readonly device: string;
  readonly rules: Rules;
  readonly authors: RecordAuthors;
  logs(): PoolLogs;
  /** Returns true if a connected device has records that this device does not have yet. */
  isBehind(): boolean;
  /** Called when the messages from before this time are being deleted. */
  onExpired(beforeMs: number): void;
  /** Called when the messages that are hidden from this device are being deleted. */
  onWithheld(): void;
}

export class Keeping {
  /** The number of days for which this device keeps the pool's messages. With 0, it keeps them as long as the pool does. */
  daysHere = 0;
  /** Returns true if the mailbox may have records that this device has not read yet. The mailbox's client sets this. */
  hasUnreadNamespace = () => false;
  readonly #deps: KeepingDeps;
  /**
   * Messages from before this time have expired under this device's own limit, `daysHere`. The time never decreases, so
   * that deleted messages are not fetched again.
   */
  #localCutoffMs = 0;
  /** Entries older than this time are deleted, by the time limit of the pool or of this device. */
  #deletedBeforeMs = 0;
  #pauses = 0;
  #done = new Map<string, number>();
  readonly #queue: SerialQueue;
  #isStarted = false;
  #cancelCheck: (() => void) | undefined;
  #deletions = 0;

  constructor(deps: KeepingDeps) {
    this.#deps = deps;
    this.#queue = deps.scope.queue();
  }

  async load(): Promise<void> {
    const row = await this.#deps.scope.platform.store.get(rowKeys.keeping(this.#deps.pool[1]));
    const decoded = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
    if (!decoded?.ok) return;
    this.daysHere = decoded.value.days;
    this.#localCutoffMs = decoded.value.hereBeforeMs;
    this.#deletedBeforeMs = decoded.value.deletedBeforeMs;
    this.#done = new Map(decoded.value.done.filter(([key]) => key.startsWith(DONE_KEY_PREFIX)));
  }

  /** Starts deleting expired messages once `ready` resolves. */
  start(ready: Promise<unknown>): void {
    this.#isStarted = true;
    this.#queue.push(() => ready);
    this.check();
  }

  get hasWork(): boolean {
    return this.#deletions + this.#pauses > 0;
  }

  async setDaysHere(days: number): Promise<void> {
    this.daysHere = days;
    await this.#save();
    this.check();
  }

  /** Returns the time before which this device has no messages, and need not look for any. */
  get startMs(): number {
    const first = this.#hiddenAbsences(this.#deps.device).find(({ left }) => left === undefined);
    return Math.max(this.#deletedBeforeMs, first?.joined.timeMs ?? 0);
  }

  get deletedBeforeMs(): number {
    return this.#deletedBeforeMs;
  }

  /**
   * [CON-5] Checks only the record's own time. A relation is newer than its message, so `ExpiredBodies` also deletes it
   * when its message expires, provided that the message is stored here.
   */
  isExpired(record: StoredRecord): boolean {
    if (shownTime(record).ms >= this.#deletedBeforeMs) return false;
    return hasContent(record) || isExpiringRelation(record);
  }

  /** [CON-4] Returns true if the body of this record is not sent to the device (hex id). */
  isWithheld(record: StoredRecord, device = this.#deps.device): boolean {
    const { authorOf, userOf } = this.#deps.authors;
    const isHidden = this.isHiddenFrom(device, record.header) && hasContent(record);
    // A user's own records are never withheld, because the user may have written them before learning of their removal.
    return isHidden && authorOf(record) !== userOf(device);
  }

  isHiddenFrom(device: string, written: Written): boolean {
    return (
      this.isPrivateFrom(device, written) ||
      this.#hiddenAbsences(device).some((it) => isDuring(it, written))
    );
  }

  /**
   * Returns true if the record was written while the device's user was not a member. The first messages of a private
   * chat are exempt, because they are meant for the partner.
   */
  isHistoryFor(device: string, written: Written): boolean {
    const { authors } = this.#deps;
    if (!authors.absencesOf(device).some((it) => isDuring(it, written))) return false;
    const pair = authors.openedChat?.people ?? authors.chatPeople ?? [];
    return !pair.includes(authors.userOf(device) ?? '');
  }

  /**
   * [CHAT-7] Returns true if the record was written for the two people of a private chat, by a device that knew of no
   * third person.
   */
  isPrivate({ poolSeq }: Written): boolean {
    const opened = this.#deps.authors.openedChat;
    return opened !== undefined && poolSeq < opened.seq;
  }

  isPrivateFrom(device: string, written: Written): boolean {
    return (
      this.chatClosedTo(this.#deps.authors.userOf(device)) !== undefined && this.isPrivate(written)
    );
  }

  /**
   * [CHAT-7] Returns the former private chat, if this device withholds its messages from the user (hex id). Only the
   * devices of the chat's two people withhold them, so that a third person loses nothing that they already have.
   */
  chatClosedTo(user: string | undefined): OpenedChat | undefined {
    const { authors, device } = this.#deps;
    const opened = authors.openedChat;
    const wasIn = (id = '') => opened?.people.includes(id);
    return opened && wasIn(authors.userOf(device)) && !wasIn(user) ? opened : undefined;
  }

  /**
   * Returns true if the history rule hid the record from the device when the device's user joined. The history may have
   * been opened since.
   */
  wasHiddenFrom(device: string, written: Written): boolean {
    return (
      this.isPrivateFrom(device, written) ||
      this.#onceHiddenAbsences(device).some((it) => isDuring(it, written))
    );
  }

  /** Returns when a member (hex id) last joined without access to the earlier messages, or undefined if never. */
  hiddenBeforeMs(user: string): number | undefined {
    const absence = this.#onceHiddenAbsences(this.#deps.authors.deviceOf(user) ?? '').at(-1);
    return (absence?.joined ?? this.chatClosedTo(user))?.timeMs;
  }

  /** Returns the records as they are sent to a device (hex id), without the bodies that are withheld from it. */
  async sentTo(device: string, records: readonly StoredRecord[]): Promise<readonly StoredRecord[]> {
    if (this.#hiddenAbsences(device).length === 0 && !this.#deps.authors.openedChat) return records;
    const sent = records.map(async (record) => {
      const whole = parentMessageOf(record);
      const message = whole && (await this.#deps.logs().reader.find(whole));
      const isWithheld = [record, message].some((it) => it && this.isWithheld(it, device));
      return isWithheld ? { ...record, wire: { record: record.wire.record } } : record;
    });
    return Promise.all(sent);
  }

  #hiddenAbsences(device: string): readonly Absence[] {
    const { rules, authors } = this.#deps;
    const isHere = device === this.#deps.device;
    const hides = ({ joined: { seq } }: Absence) =>
      (isHere ? rules.hidesHistoryHere(seq) : rules.hidesHistoryFrom(seq)) ??
      authors.wasInvitedWithoutHistory(seq);
    return authors.absencesOf(device).filter(hides);
  }

  #onceHiddenAbsences(device: string): readonly Absence[] {
    const { rules, authors } = this.#deps;
    const hid = ({ joined: { seq } }: Absence) =>
      rules.hidHistoryFrom(seq) ?? authors.wasInvitedWithoutHistory(seq);
    return authors.absencesOf(device).filter(hid);
  }

  /** Deletes the messages that have become too old. Must be called when the rules change, and when the servers' time is known. */
  check(): void {
    if (!this.#isStarted || this.#deps.scope.isClosed) return;
    this.#cancelCheck?.();
    const { rules, scope, session, isBehind } = this.#deps;
    // Deletion pauses while records are still arriving, because one of them may lift the time limit.
    const isWithholdingDue = this.isWithholding !== this.#done.has(DONE_WITHHELD);
    const isDue = rules.current.keptDays > 0 || isWithholdingDue;
    // Nothing expires until the servers' time is known, so an offline start must not use up the limited number of
    // pauses in which deletion waits for the mailbox.
    const mayExpire = rules.current.keptDays > 0 && session.isClockRight;
    const waitsForNamespace =
      mayExpire && this.#pauses < EXPIRY_NAMESPACE_PAUSES_MAX && this.hasUnreadNamespace();
    const isPaused = isDue && this.#pauses < EXPIRY_PAUSES_MAX && (waitsForNamespace || isBehind());
    this.#pauses = isPaused ? this.#pauses + 1 : 0;
    // Expiry runs in a microtask, because the rest of the records being read may change the time limit again.
    if (!isPaused) void Promise.resolve().then(() => this.#expire());
    if (!isPaused && isWithholdingDue) this.#run(() => this.#deleteWithheld());
    if (this.daysHere === 0 && !isDue) return;
    const delayMs = isPaused ? EXPIRY_PAUSE_MS : EXPIRY_CHECK_MS;
    this.#cancelCheck = scope.after(delayMs, () => this.check());
  }

  /**
   * Runs a paused expiry check at once if all awaited records have arrived, so that expired messages are not shown for
   * longer than necessary.
   */
  resume(): void {
    if (this.#pauses > 0 && !this.hasUnreadNamespace() && !this.#deps.isBehind()) this.check();
  }

  /** Hides expired messages at once, without waiting for the store or for a deletion that is running. */
  #expire(): void {
    const { session, rules, onExpired } = this.#deps;
    // A clock that is a month ahead must not delete a month of messages.
    if (!session.isClockRight || this.#deps.scope.isClosed) return;
    const nowMs = Math.floor(session.nowMs());
    if (this.daysHere > 0) {
      this.#localCutoffMs = Math.max(this.#localCutoffMs, nowMs - this.daysHere * DAY_MS);
    }
    const beforeMs = Math.max(this.#localCutoffMs, rules.expiredBeforeMs(nowMs));
    if (beforeMs === 0 && this.#deletedBeforeMs === 0) return;
    // If the cut-off has moved back, deletion starts again from the beginning of each log, because other devices will
    // resend the bodies that were deleted too early.
    if (beforeMs < this.#deletedBeforeMs) this.#done = new Map();
    this.#deletedBeforeMs = beforeMs;
    onExpired(beforeMs);
    this.#run(() => this.#deleteExpired());
  }

  #run(deletion: () => Promise<void>): void {
    this.#deletions += 1;
    // If the store fails, the next check resumes at the same position.
    void this.#queue
      .run(deletion)
      .catch(logOf(this.#deps.scope.platform, 'pool').warning('Expired messages were not deleted.'))
      .finally(() => this.#deletions--);
  }

  /** Returns true if some messages are hidden from this device. */
  get isWithholding(): boolean {
    return this.#hiddenAbsences(this.#deps.device).length > 0;
  }

  /**
   * [CON-4] Deletes messages that should be hidden from this device. A member who did not know the rule yet may have
   * sent them.
   */
  async #deleteWithheld(): Promise<void> {
    const { logs, device } = this.#deps;
    const join = this.#hiddenAbsences(device).at(-1)?.joined;
    if ((join !== undefined) === this.#done.has(DONE_WITHHELD)) return;
    this.#deps.onWithheld();
    await logs().expired.deleteLoose();
    for (const { key } of [...logs().logs()]) {
      for (let [from, to] = [-1, 0]; join !== undefined && from < to; ) {
        if (this.#deps.scope.isClosed) return;
        [from, to] = [to, await logs().expired.deleteBefore(key, to, join.timeMs)];
      }
    }
    if (join === undefined) this.#done.delete(DONE_WITHHELD);
    else this.#done.set(DONE_WITHHELD, 1);
    await this.#save();
  }

  async #deleteExpired(): Promise<void> {
    const { logs } = this.#deps;
    const done = this.#done;
    await this.#save();
    await logs().expired.deleteLoose();
    for (const { key } of [...logs().logs()]) {
      const name = DONE_KEY_PREFIX + key;
      for (let from = -1; !this.#deps.scope.isClosed && from < (done.get(name) ?? 0); ) {
        from = done.get(name) ?? 0;
        done.set(name, await logs().expired.deleteBefore(key, from, this.#deletedBeforeMs));
      }
    }
    await this.#save();
  }

  #save(): Promise<void> {
    const done = [...this.#done].filter(([, length]) => length > 0);
    const times = { hereBeforeMs: this.#localCutoffMs, deletedBeforeMs: this.#deletedBeforeMs };
    const row = { v: 1, days: this.daysHere, ...times, done };
    return this.#deps.writer.put(rowKeys.keeping(this.#deps.pool[1]), encodeCbor(row));
  }
}

/** Returns true if the body has a person's words, as opposed to names, rules and relations. */
export function hasContent({ header }: StoredRecord): boolean {
  return kindPropertiesOf(header).isContent === true;
}

function isDuring({ left, joined }: Absence, { poolSeq, ms }: Written): boolean {
  // A record is older than a chain entry only if both its cited seq and its time say so. Either alone can mislead: a
  // record in a first log may cite an old chain entry, and the author's clock may be behind.
  const isBefore = (chainEntry: Absence['left']) =>
    chainEntry !== undefined && poolSeq < chainEntry.seq && ms < chainEntry.timeMs;
  return isBefore(joined) && !isBefore(left);
}
