// Writes a year of conversation directly as rows of the store, with their index.

import {
  type AnyHeader,
  type Bytes,
  encodeCbor,
  NO_RECORD,
  type RecordHeader,
} from '@rockpool/protocol';
import { MemoryStore } from '../src/base/memory/memory-store.ts';
import { logKeys } from '../src/base/store/row-keys.ts';
import type { Row } from '../src/base/store/row-writer.ts';
import { RECORDS_PER_SUMMARY } from '../src/records/limits.ts';
import { logKeyOf, type StoredRecord } from '../src/records/logs/device-log.ts';
import { LogSummaries } from '../src/records/logs/log-summaries.ts';
import { RecordIndex } from '../src/records/logs/record-index.ts';
import { INCARNATION_BYTES } from '../src/records/logs/stored-records.ts';
import { seeded } from './seeded.ts';
import { randomBytes } from './test-seed.ts';
import { recordIn, type Sign, writtenRecord } from './written-history.ts';

const YEAR_MS = 365 * 24 * 3_600_000;
/** The shares of messages that are answers, are edited, and get a reaction. */
const [REPLIES, EDITS, REACTIONS] = [0.1, 0.03, 0.15];
const EMOJIS = ['👍', '❤️', '😂', '🎉'];
const WORDS = (
  'the a we you it is was will and but when at on for with not tide boat harbour morning evening Thursday café ' +
  'rope wind north sail meet bring lunch late early weather **tomorrow** photos anchor thanks maybe `14:30`'
).split(' ');

/**
 * `models` has the row of one record for each author. The messages come before those, in new logs. Each ends with its
 * number, as in `#17.`
 */
export function* writtenConversation(models: readonly Bytes[], messages: number): Iterable<Row> {
  const headers = models.map((row) => recordIn(row).header);
  yield* writtenPeriod(headers, messages, YEAR_MS);
}

/** The same for the time of `spanMs` before these headers. */
export function* writtenPeriod(
  headers: readonly RecordHeader[],
  messages: number,
  spanMs: number,
  sign?: Sign,
  seed = 1,
): Iterable<Row> {
  const random = seeded(seed);
  const oneOf = <T>(items: readonly T[]) => items[Math.floor(random() * items.length)] as T;
  const authors = headers.map((model) => ({
    first: new WrittenLog(model, 'first', sign),
    second: new WrittenLog(model, 'second', sign),
  }));
  const endMs = Math.min(...headers.map(({ ms }) => ms));
  let previous: Bytes | undefined;
  for (let at = 0; at < messages; at++) {
    const { first, second } = oneOf(authors);
    const ms = Math.floor(endMs - spanMs * (1 - at / messages));
    // Most are short, and a few have several lines.
    const words = Array.from({ length: 2 + 60 * random() ** 4 }, () => oneOf(WORDS));
    const text = `${words.join(' ')} #${at}.`;
    const of = yield* first.add('text', ms, { text });
    if (previous && random() < REPLIES) yield* second.add('reply', ms, { of, to: previous });
    if (random() < EDITS) yield* second.add('edit', ms + 1, { of, text: `Sorry: ${text}` });
    if (random() < REACTIONS)
      yield* oneOf(authors).second.add('reaction', ms + 2, { of, emoji: oneOf(EMOJIS), on: 1 });
    previous = of;
  }
  for (const { first, second } of authors) yield* [...first.lengthRows(), ...second.lengthRows()];
}

export class WrittenLog {
  readonly #sign: Sign | undefined;
  readonly #keys;
  readonly #index: RecordIndex;
  readonly #summaries: LogSummaries;
  readonly #page: StoredRecord[] = [];
  readonly #logKey: string;
  #next: AnyHeader;

  constructor(model: RecordHeader, log: 'first' | 'second', sign?: Sign) {
    this.#sign = sign;
    const incarnation = new Uint8Array(randomBytes(INCARNATION_BYTES));
    const start = { ...model, incarnation, seq: 0, previous: NO_RECORD };
    this.#next = log === 'first' ? start : { ...start, flags: 0 };
    this.#keys = logKeys(model.pool, log);
    this.#index = new RecordIndex(new MemoryStore(), this.#keys, log);
    this.#summaries = new LogSummaries(new MemoryStore(), this.#keys, log);
    this.#logKey = logKeyOf(model.device, incarnation);
  }

  /** Returns the id of the record. */
  *add(kind: string, ms: number, fields: object): Generator<Row, Bytes> {
    const { id, header, wire } = writtenRecord({ ...this.#next, kind, ms }, fields, this.#sign);
    const logKey = this.#logKey;
    this.#next = { ...header, seq: header.seq + 1, previous: id };
    yield [this.#keys.record(logKey, header.seq), encodeCbor(wire)];
    const record = { id, header, wire, logKey };
    yield* this.#index.rowsOf(record);
    if (this.#page.push(record) === RECORDS_PER_SUMMARY)
      yield this.#summaries.rowOf(this.#page.splice(0));
    return id;
  }

  lengthRows(): Row[] {
    return this.#next.seq === 0 ? [] : [this.#index.lengthRow(this.#logKey, this.#next.seq)];
  }
}
