// Stores the signed batches of a shared folder. For the batches that the index needs, only a summary is kept in memory.
// Replaced batches stay in the store for a while, as the folder's history.

import { decodeStoredBatch } from '@rockpool/client-core/folders';
import { type Bytes, toHex } from '@rockpool/protocol';
import { readFolderBatch } from '@rockpool/protocol/live';
import type { DatedBatch } from './folder-index/past.ts';
import { BIN_DAYS, DAY_MS, HISTORY_BATCHES_MAX, HISTORY_BYTES_MAX } from './limits.ts';
import { pace } from './pace.ts';
import { timesSchema } from './row-schemas.ts';
import type { Rows } from './rows.ts';

const [CURRENT, REPLACED, TIMES] = ['b/', 'r/', 't/'];
export const BATCH_ROWS = [CURRENT, REPLACED, TIMES];

/** A batch has no time field. `madeMs` is the earliest time at which any device is known to have had the batch. */
export interface Times {
  readonly madeMs: number;
  readonly replacedMs?: number | undefined;
}

export interface ReplacedBatch extends Times {
  readonly replacedMs: number;
  readonly bytes: Bytes;
}

export interface Summary {
  readonly size: number;
  /** This is the id, in hex, of the device that signed the batch. */
  readonly author: string;
}

/** One counter numbers the batches of all folders, so that a folder that is left and joined again repeats no number. */
let lastSeq = 1;

export class Batches {
  /** This is the sequence number of the most recently added batch. */
  newestSeq = 0;
  readonly #rows: Rows;
  /** The map's keys are batch ids, and the entries are in order of rising `seq`. */
  readonly #current = new Map<string, Summary & { seq: number; madeMs: number }>();
  #storedSeq = 0;

  constructor(rows: Rows) {
    this.#rows = rows;
  }

  /** Yields the current batches from the store. Batches stored by release 0.2.0 have no time. */
  async *stored(): AsyncGenerator<{ bytes: Bytes; madeMs: number | undefined }> {
    const times = new Map(await this.#rows.listJson(TIMES, timesSchema));
    for (const [id, bytes] of await this.#rows.list(CURRENT)) {
      yield { bytes, madeMs: times.get(id)?.madeMs };
    }
  }

  /** Registers the given ids as the current batches, without reading the batches themselves. */
  async load(ids: Iterable<string>): Promise<void> {
    const times = new Map(await this.#rows.listJson(TIMES, timesSchema));
    for (const id of ids) {
      const {
        madeMs,
        size = 0,
        author = '',
      } = times.get(id) ?? this.#rows.requireJson(TIMES + id, timesSchema);
      this.#current.set(id, { size, author, seq: ++lastSeq, madeMs });
      this.newestSeq = lastSeq;
    }
  }

  has(id: string): boolean {
    return this.#current.has(id);
  }

  get(id: string): Bytes | undefined {
    return this.has(id) ? this.#rows.require(CURRENT + id) : undefined;
  }

  /** Returns the same object for as long as the batch is current. */
  summaryOf(id: string): Summary | undefined {
    return this.#current.get(id);
  }

  ids(): readonly string[] {
    return [...this.#current.keys()];
  }

  madeMsOf(id: string): number {
    return this.#current.get(id)?.madeMs ?? 0;
  }

  isStored(id: string): boolean {
    return (this.#current.get(id)?.seq ?? Infinity) <= this.#storedSeq;
  }

  /** Returns the id, in hex, of the device that signed the batch. */
  authorOf(id: string | undefined): string | undefined {
    return this.#current.get(id ?? '')?.author || undefined;
  }

  /** `unused` lists the batches that the index no longer needs, and may include the batch that is being added. */
  add(id: string, bytes: Bytes, unused: readonly string[], times: Times & { isStored?: boolean }) {
    const { madeMs, replacedMs = madeMs, isStored } = times;
    const [read, size] = [readFolderBatch(bytes), bytes.length];
    const author = read.ok ? toHex(read.value.author) : '';
    this.#current.set(id, { size, author, seq: ++lastSeq, madeMs });
    if (!unused.includes(id)) this.newestSeq = lastSeq;
    // The bytes are copied, because they may be a view of a buffer that the caller reuses.
    if (!isStored) this.#rows.put(CURRENT + id, new Uint8Array(bytes));
    this.#rows.putJson(TIMES + id, { madeMs, size, author });
    for (const old of unused) {
      const batch = this.#current.get(old);
      if (batch === undefined) continue;
      this.#rows.put(REPLACED + old, this.get(old));
      this.#rows.put(CURRENT + old, undefined);
      this.#current.delete(old);
      this.#rows.putJson(TIMES + old, { madeMs: batch.madeMs, replacedMs, size: batch.size });
    }
  }

  /** Moves the batch's time back to `madeMs`, if another device had the batch that early. */
  date(id: string, madeMs: number): void {
    const batch = this.#current.get(id);
    if (batch === undefined || batch.madeMs <= madeMs) return;
    batch.madeMs = madeMs;
    this.#rows.putJson(TIMES + id, { madeMs, size: batch.size, author: batch.author });
  }

  /**
   * Returns a function that marks all batches added so far as stored. The caller must call that function once the save
   * has finished.
   */
  beginSaving(): () => void {
    const seq = lastSeq;
    return () => {
      this.#storedSeq = seq;
    };
  }

  /**
   * Lists only stored batches, because a device that lost one of its own batches after announcing it would reuse that
   * batch's counters.
   */
  list(after: number, max: number) {
    const [ids, times]: [string[], number[]] = [[], []];
    for (const [id, { seq, madeMs }] of this.#current) {
      if (seq > this.#storedSeq) break;
      if (ids.length === max) return { ids, times, upTo: seq - 1, isCut: true };
      if (seq <= after) continue;
      ids.push(id);
      times.push(madeMs);
    }
    return { ids, times, upTo: this.#storedSeq, isCut: false };
  }

  /** Returns the replaced batches, except those that have not been written to the store yet. */
  async replaced(): Promise<ReadonlyMap<string, ReplacedBatch>> {
    const times = new Map(await this.#rows.listJson(TIMES, timesSchema));
    const rows = (await this.#rows.list(REPLACED)).map(([id, bytes]) => {
      const { madeMs = 0, replacedMs = 0 } = times.get(id) ?? {};
      return [id, { bytes, madeMs, replacedMs }] as const;
    });
    return new Map(rows);
  }

  /** Returns all batches, oldest first, except replaced batches that have not been written to the store yet. */
  async history(stop = new AbortController().signal): Promise<readonly DatedBatch[]> {
    const current = Array.from(this.#current, ([id, { madeMs }]) => {
      return [id, { madeMs, bytes: this.#rows.require(CURRENT + id) }] as const;
    });
    const all = new Map([...(await this.replaced()), ...current].map(([id, it]) => [id, it]));
    const dated: DatedBatch[] = [];
    for (const [id, { bytes, madeMs }] of all) {
      await pace(stop);
      dated.push({ id, madeMs, ...decodeStoredBatch(bytes) });
    }
    return dated.sort((a, b) => a.madeMs - b.madeMs);
  }

  /** Deletes old history. `nowMs` is undefined while the clock may be wrong. */
  async prune(nowMs: number | undefined): Promise<void> {
    const rows = await this.#rows.listJson(TIMES, timesSchema);
    const lifeOf = ({ madeMs, replacedMs = madeMs }: Times) => replacedMs - madeMs;
    const replaced = rows.filter(([id]) => !this.#current.has(id));
    let [count, bytes] = [0, 0];
    for (const [id, { replacedMs, size = 0 }] of replaced.sort(
      (a, b) => lifeOf(b[1]) - lifeOf(a[1]),
    )) {
      // A row has no `replacedMs` if the batch was replaced while the rows were being read, or by release 0.2.0, which
      // does not update the row.
      if (replacedMs === undefined) continue;
      const isYoung = nowMs === undefined || nowMs - replacedMs < BIN_DAYS * DAY_MS;
      if (isYoung) [count, bytes] = [count + 1, bytes + size];
      if (isYoung && count <= HISTORY_BATCHES_MAX && bytes <= HISTORY_BYTES_MAX) continue;
      for (const prefix of [REPLACED, TIMES]) this.#rows.put(prefix + id, undefined);
    }
  }
}
