// [WEL-2] [WEL-3] Selects the records on this device that belong in a welcome. The records are cached, and are read
// again when they change.

import { toHex } from '@rockpool/protocol';
import type { OpenPool } from '../../pool/open-pool.ts';
import { isTextOrFile, type Message } from '../../pool/relations/aggregate-entry.ts';
import {
  isStanding,
  recordToPassOn,
  storedStandingRecords,
  withLinkingHeaders,
} from '../../pool/standing-records.ts';
import { positionOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { positionOfEntry } from '../../records/logs/entry-id.ts';
import { messageOf, monthOf } from '../../records/logs/expiring-relations.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { compareKeys, keyOf } from '../../records/timeline.ts';
import type { Entry } from '../../view/entries.ts';
import type { Layer } from './forms.ts';
import { ANSWER_MONTHS, ANSWERS_MAX, MESSAGE_ITEMS_MAX, RECENT_MESSAGES_MAX } from './limits.ts';

export interface Content {
  readonly layer: Layer;
  readonly record: StoredRecord;
  /** In the `messages` layer, this is the record itself or, for a relation, the message that the relation refers to. */
  readonly message?: StoredRecord | undefined;
}

export class Contents {
  readonly #openPool: OpenPool;
  #standing: readonly Content[] | undefined;
  /**
   * Maps an entry id to the message's relations, followed by the message. The message comes last, because it must not
   * be shown without its edits.
   */
  #messages = new Map<string, readonly StoredRecord[]>();
  #isStandingOutdated = false;
  /**
   * The messages (record ids in hex) that have got a new relation, such as an edit, since they were cached in
   * `#messages`. Undefined means that all messages must be read again.
   */
  #outdatedMessages: Set<string> | undefined;

  constructor(openPool: OpenPool) {
    this.#openPool = openPool;
  }

  outdate(): void {
    this.#isStandingOutdated = true;
    this.#outdatedMessages = undefined;
  }

  /** Returns whether a welcome may need the new record. */
  onRecord(record: StoredRecord): boolean {
    const message = messageOf(record);
    if (message !== undefined) this.#outdatedMessages?.add(toHex(message));
    if ((this.#outdatedMessages?.size ?? 0) > RECENT_MESSAGES_MAX)
      this.#outdatedMessages = undefined;
    this.#isStandingOutdated ||= isStanding(record);
    return !!message || isStanding(record) || ['text', 'file'].includes(record.header.kind);
  }

  async standing(): Promise<readonly Content[]> {
    if (this.#isStandingOutdated) this.#standing = undefined;
    this.#isStandingOutdated = false;
    this.#standing ??= (await storedStandingRecords(this.#openPool)).map((record) => ({
      layer: record.wire.body ? 'standing' : 'headers',
      record,
    }));
    return this.#standing;
  }

  /**
   * Returns the messages and relations for a welcome, the most important first: older pinned messages and unfinished
   * events, then the recent messages from newest to oldest, then votes on older polls and RSVPs to events.
   */
  async recent(): Promise<readonly Content[]> {
    const { entries } = this.#openPool;
    entries.aggregations.refresh();
    const newest = newestNonWhispers(entries.newest());
    const older = newestNonWhispers(
      entries.aggregations.kept().filter(({ id }) => !newest.some((it) => it.id === id)),
    );
    const [before, noted] = [this.#messages, this.#outdatedMessages];
    [this.#messages, this.#outdatedMessages] = [new Map(), new Set()];
    const read = [...older, ...newest].map(async (entry) => {
      const records = before.get(entry.id) ?? [];
      const message = records.at(-1);
      const isCurrent = message !== undefined && noted?.has(toHex(message.id)) === false;
      return [entry, isCurrent ? records : await this.#read(entry)] as const;
    });
    const all = await Promise.all(read);
    this.#messages = new Map(all.map(([{ id }, records]) => [id, records]));
    const messages = new Map<StoredRecord, StoredRecord | undefined>();
    const answers: { record: StoredRecord; message: StoredRecord | undefined; date: string }[] = [];
    for (const [entry, records] of all) {
      const message = records.at(-1);
      for (const record of records) {
        const date = answeredDate(record);
        const isOldVote = record.header.kind === 'vote' && older.includes(entry);
        if (date === undefined && !isOldVote) messages.set(record, message);
        else if (date === undefined || isComing(entry, date))
          answers.push({ record, message, date: date ?? '' });
      }
    }
    // Newer answers come first, so that the limit never keeps an old answer while dropping the answer that replaced it.
    answers.sort(
      (a, b) => a.date.localeCompare(b.date) || compareKeys(keyOf(b.record), keyOf(a.record)),
    );
    const remaining = Math.max(0, Math.min(ANSWERS_MAX, MESSAGE_ITEMS_MAX - messages.size));
    for (const { record, message } of answers.slice(0, remaining)) messages.set(record, message);
    return (await withLinkingHeaders(this.#openPool, [...messages.keys()])).map((record) => ({
      layer: record.wire.body ? 'messages' : 'headers',
      record,
      message: messages.get(record),
    }));
  }

  async #read(entry: Message): Promise<readonly StoredRecord[]> {
    const { logs, keeping } = this.#openPool;
    const message = await recordToPassOn(this.#openPool, positionOfEntry(entry.id));
    if (message?.wire.body === undefined || keeping.isPrivate(message.header)) return [];
    const counts = (relation: StoredRecord) =>
      toHex(messageOf(relation) ?? relation.id) === toHex(message.id) &&
      !logs.isUnconfirmed(positionOf(relation));
    // `relationsTo` returns loose relations for every month, so the result is filtered by month.
    const relations = [undefined, ...comingMonths(entry)].map(async (month) =>
      (await logs.messages.relationsTo(message.id, month)).filter((it) => monthOf(it) === month),
    );
    return [...(await Promise.all(relations)).flat().filter(counts), message];
  }
}

function newestNonWhispers(entries: readonly Entry[]): readonly Message[] {
  const newest: Message[] = [];
  for (let at = entries.length - 1; at >= 0 && newest.length < RECENT_MESSAGES_MAX; at--) {
    const entry = entries[at];
    if (isTextOrFile(entry) && !entry.whisperTo) newest.push(entry);
  }
  return newest;
}

function answeredDate(record: StoredRecord): string | undefined {
  const body = record.header.kind === 'eventAnswer' ? secondBodyOf(record) : undefined;
  return body !== undefined && 'date' in body ? body.date : undefined;
}

/**
 * Returns whether an occurrence of an event is still to come. `date` identifies the occurrence and stays the same when
 * it is rescheduled, so the new start is compared if there is one.
 */
function isComing({ event }: Message, date: string): boolean {
  if (event === undefined) return false;
  return (event.changes[date]?.start ?? date) >= firstUpcomingDate(event).slice(0, date.length);
}

/**
 * Returns the date from which an event's occurrences count as upcoming. An occurrence is identified by its original
 * `date`, which can be days before its `start` once the event has been edited.
 */
function firstUpcomingDate({ next: { date, start } }: NonNullable<Message['event']>): string {
  return date < start ? date : start;
}

/** Returns the months whose RSVPs go into a welcome. Only upcoming ones do, as a recurring event has years of RSVPs. */
function comingMonths(entry: Message): ReadonlySet<string> {
  const { event } = entry;
  if (event?.plan.repeat === undefined) return new Set();
  const [year = 0, month = 1] = firstUpcomingDate(event).split('-').map(Number);
  const ahead = Array.from({ length: ANSWER_MONTHS }, (_, at) => month - 1 + at).map(
    (it) => `${year + Math.floor(it / 12)}-${`${(it % 12) + 1}`.padStart(2, '0')}`,
  );
  const moved = Object.keys(event.changes).filter((date) => isComing(entry, date));
  return new Set([...ahead, ...moved.map((date) => date.slice(0, '2027-03'.length))]);
}
