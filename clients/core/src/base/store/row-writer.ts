// Implements group commit for the engine's rows: while one batch is being written, further rows are collected for the
// next batch.

import type { Bytes } from '@rockpool/protocol';
import type { StorePort } from '../ports.ts';

/** An undefined value removes the row. */
export type Row = readonly [key: string, value: Bytes | undefined];

export class RowWriter {
  /** The callback gets each row's key and the promise of the row's batch. Rows that the callback puts go into the same batch. */
  onPut: ((key: string, written: Promise<void>) => void) | undefined;
  readonly #store: StorePort;
  #pending = new Map<string, Bytes | undefined>();
  #erased = new Set<string>();
  #running: Promise<void> | undefined;
  #next: Promise<void> | undefined;
  #closed = false;

  constructor(store: StorePort) {
    this.#store = store;
  }

  /** Resolves once this row is durable; rejects when the store refuses the batch. */
  put(key: string, value: Bytes | undefined): Promise<void> {
    if (this.#closed) return Promise.reject(new Error('the engine was stopped'));
    this.#pending.set(key, value);
    this.#next ??= this.#writeNext();
    this.onPut?.(key, this.#next);
    return this.#next;
  }

  /** Works like `put`, and writes all the rows in one batch. */
  async putAll(rows: readonly Row[]): Promise<void> {
    await Promise.all(new Set(rows.map(([key, value]) => this.put(key, value))));
  }

  /**
   * Puts a row and ignores a failed write. Use it only where losing the row is harmless: the row is just a cache, or
   * the next change writes it again.
   */
  putUnawaited(key: string, value: Bytes | undefined): void {
    // The error can be dropped, because the engine logs each failure of its store.
    this.put(key, value).catch(() => {});
  }

  /** Works like `put`, but also removes the former value from the store's files. */
  erase(key: string, value?: Bytes): Promise<void> {
    this.#erased.add(key);
    return this.put(key, value);
  }

  /**
   * Resolves once all rows so far are durable. Later writes are refused, because the store may then be closed
   * or used by another run.
   */
  async close(): Promise<void> {
    this.#closed = true;
    await (this.#next ?? this.#running);
  }

  /** Resolves once a read finds all rows put so far. Never rejects: a failure goes to the callers of `put`. */
  async settled(): Promise<void> {
    await Promise.allSettled([this.#next ?? this.#running]);
  }

  async #writeNext(): Promise<void> {
    // Callers of a failed batch get its error. The next batch is independent.
    await this.#running?.catch(() => {});
    const [rows, erased] = [[...this.#pending], [...this.#erased]];
    this.#erased = new Set();
    this.#pending = new Map();
    this.#next = undefined;
    this.#running = this.#store.write(rows, erased);
    await this.#running;
  }
}
