// Stores one summary row for each full page of a log, with the texts and times needed to search and to jump to a date.
// A browser reads such a row about as fast as three records. Code that changes or removes a record must delete its
// page's row in the same batch, so that no copy of a deleted text remains. The next search writes the row again.

import {
  decodeCbor,
  decodeRecordBody,
  encodeCbor,
  FLAG_SHOWN,
  map,
  oneOf,
  type Schema,
  toHex,
} from '@rockpool/protocol';
import type { StorePort } from '../../base/ports.ts';
import { type LogKeys, positionIn } from '../../base/store/row-keys.ts';
import type { Row } from '../../base/store/row-writer.ts';
import { foldText } from '../../base/text/fold-text.ts';
import { RECORDS_PER_SUMMARY } from '../limits.ts';
import { type Position, type StoredRecord, shownTime } from './device-log.ts';
import { KINDS_VERSION, secondBodyOf } from './second-body.ts';

/** The summary of a message or of a relation to a message. */
export interface Summary {
  readonly logKey: string;
  readonly seq: number;
  readonly timeMs: number;
  /** The record id (hex) of the message that this record is about, or an empty string if the record is itself a message. */
  readonly about: string;
  /** The text of a message or an edit, folded for searching and on one line. The text is empty for other records. */
  readonly folded: string;
}

export interface Summaries {
  /** The seq at which the summaries begin. */
  readonly from: number;
  /** The summaries, oldest first. */
  readonly items: readonly Summary[];
  /** The number of records that had to be read because their page had no summary row. */
  readonly recordsRead: number;
}

/** A page whose summary would exceed this size, because of very long texts, gets no row. */
const ROW_BYTES_MAX = 512 * 1024;
/** One read lists this many rows: the rows whose keys differ only in the last two digits. */
const ROWS_PER_READ = 100;
const anyText: Schema<string> = (value) =>
  typeof value === 'string' ? undefined : 'must be a text';
/** These numbers must be raised when `foldText` changes. */
const VERSIONS = { first: 2, second: 2 + KINDS_VERSION } as const;
const LINE = /(\d+) (\d+) ([0-9a-f]*) (.*)\n/g;

/** Returns the first seq of the page that contains `seq`. */
export function pageStart(seq: number): number {
  return seq - (seq % RECORDS_PER_SUMMARY);
}

export function summariesOf(records: readonly StoredRecord[]): readonly Summary[] {
  return records.flatMap((record) => {
    const { about = '', text = '', isOmitted } = contentOf(record);
    if (isOmitted) return [];
    // A text that consists only of accents folds to an empty string, so a space stands in for it.
    const folded = text && (foldText(text).replace(/[^\S ]/g, ' ') || ' ');
    const { logKey, header } = record;
    return [{ logKey, seq: header.seq, timeMs: shownTime(record).ms, about, folded }];
  });
}

function contentOf(record: StoredRecord): { about?: string; text?: string; isOmitted?: boolean } {
  const { header, wire } = record;
  if (header.flags === undefined) {
    const body =
      header.kind === 'text' ? wire.body && decodeRecordBody('text', wire.body) : undefined;
    if (body?.ok) return { text: body.value.text };
    return { isOmitted: header.kind !== 'text' && header.kind !== 'file' };
  }
  const body = header.kind === 'board' ? undefined : secondBodyOf(record);
  if (body?.kind === 'unknown') return { isOmitted: header.flags % 2 !== FLAG_SHOWN };
  if (body === undefined || !('of' in body) || typeof body.of === 'string')
    return { isOmitted: true };
  return { about: toHex(body.of), text: body.kind === 'edit' ? body.text : '' };
}

export class LogSummaries {
  readonly #store: StorePort;
  readonly #keys: LogKeys;
  readonly #version: number;

  constructor(store: StorePort, keys: LogKeys, which: keyof typeof VERSIONS) {
    this.#version = VERSIONS[which];
    this.#store = store;
    this.#keys = keys;
  }

  /** Returns the summary row for all records of one page. */
  rowOf(page: readonly StoredRecord[]): Row {
    const [first] = page;
    if (first === undefined) throw new Error('a page has records');
    const lines = summariesOf(page).map(
      (it) => `${it.seq} ${it.timeMs} ${it.about} ${it.folded}\n`,
    );
    // The summaries are joined into one string, because decoding a CBOR item for each field would take most of the time
    // of a first search.
    const row = encodeCbor({ v: this.#version, lines: lines.join('') });
    return [
      this.#keyOf([first.logKey, first.header.seq]),
      row.length > ROW_BYTES_MAX ? undefined : row,
    ];
  }

  removalOf(position: Position): Row {
    return [this.#keyOf(position), undefined];
  }

  /**
   * Reads whole pages backwards from seq `to`. Stops at seq `from`, at a missing row, or after one read of the store.
   * Returns undefined if no row is found.
   */
  async read(logKey: string, from: number, to: number): Promise<Summaries | undefined> {
    if (to !== pageStart(to) || to - from < RECORDS_PER_SUMMARY) return undefined;
    const prefix = this.#keyOf([logKey, to - 1]).slice(0, -Math.log10(ROWS_PER_READ));
    const rows = await this.#store.list(prefix);
    const byStart = new Map(
      rows.map(([key, row]) => [positionIn(key)[1] * RECORDS_PER_SUMMARY, row]),
    );
    const rowSchema = map({ v: oneOf(this.#version), lines: anyText });
    const pages: string[] = [];
    let start = to;
    for (; start - RECORDS_PER_SUMMARY >= from; start -= RECORDS_PER_SUMMARY) {
      const row = byStart.get(start - RECORDS_PER_SUMMARY);
      const decoded = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
      if (!decoded?.ok) break;
      pages.unshift(decoded.value.lines);
    }
    if (start === to) return undefined;
    const items: Summary[] = [];
    for (const lines of pages) {
      for (const [, seq, timeMs, about = '', folded = ''] of lines.matchAll(LINE)) {
        items.push({ logKey, seq: Number(seq), timeMs: Number(timeMs), about, folded });
      }
    }
    return { from: start, items, recordsRead: 0 };
  }

  #keyOf([logKey, seq]: Position): string {
    return this.#keys.summary(logKey, Math.floor(seq / RECORDS_PER_SUMMARY));
  }
}
