// [FILE-27] Keeps sums over the rows of all files, so that the engine need not read those rows at startup to know
// whether the cache is full. The sums are written in the same batch as each row that changes them.

import { decodeCbor, encodeCbor, map, oneOf, uint } from '@rockpool/protocol';
import type { StorePort } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import { FILES_READ_AT_START_MAX } from '../limits.ts';

const ROW_BYTES_MAX = 128;
const rowSchema = map({ v: oneOf(1), files: uint(), bytes: uint(), spare: uint() });

/** `spare` counts the files that the cache has deleted because other devices keep them. */
export type Totals = Readonly<Record<'files' | 'bytes' | 'spare', number>>;

const NONE: Totals = { files: 0, bytes: 0, spare: 0 };

export class FileTotals {
  /** These totals cover the rows that have not been read yet. */
  unread = NONE;
  readonly #writer: RowWriter;
  /** Maps the id of each file whose row was read or written to that row's share of the totals. */
  readonly #shares = new Map<string, Totals>();
  #loadedTotals = NONE;
  #hasRow = false;

  constructor(writer: RowWriter) {
    this.#writer = writer;
  }

  /** Loads the totals, and resolves with whether they exist. They exist only if there are too many files to load. */
  async load(store: StorePort): Promise<boolean> {
    const bytes = await store.get(rowKeys.fileTotals);
    const row = bytes && decodeCbor(bytes, rowSchema, ROW_BYTES_MAX);
    if (row?.ok) this.unread = row.value;
    this.#hasRow = bytes !== undefined;
    return row?.ok === true;
  }

  onRead(id: string, share: Totals): void {
    this.#set(id, share);
    this.unread = sum(this.unread, share, -1);
  }

  /** Is called once all file rows are loaded. Any rest in `unread` is dropped: it counts files the platform lost. */
  onAllRead(): void {
    this.unread = NONE;
    this.#save();
  }

  /** Updates the totals when a file's row is written. `share` is the row's contribution; omit it for a deleted row. */
  onWritten(id: string, share = NONE): void {
    this.#set(id, share);
    this.#save();
  }

  #set(id: string, share: Totals): void {
    this.#loadedTotals = sum(sum(this.#loadedTotals, share, 1), this.#shares.get(id) ?? NONE, -1);
    if (share === NONE) this.#shares.delete(id);
    else this.#shares.set(id, share);
  }

  #save(): void {
    const all = sum(this.#loadedTotals, this.unread, 1);
    const hadRow = this.#hasRow;
    this.#hasRow = all.files > FILES_READ_AT_START_MAX;
    if (hadRow || this.#hasRow)
      this.#writer.putUnawaited(
        rowKeys.fileTotals,
        this.#hasRow ? encodeCbor({ v: 1, ...all }) : undefined,
      );
  }
}

function sum(a: Totals, b: Totals, sign: 1 | -1): Totals {
  const of = (name: keyof Totals) => Math.max(0, a[name] + sign * b[name]);
  return { files: of('files'), bytes: of('bytes'), spare: of('spare') };
}
