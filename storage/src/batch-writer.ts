// The only writer to the database, with group commit: while one batch is being written and synced, further operations
// are collected for the next batch. Each batch contains its number ([STO-4]), so that the next start notices if
// LevelDB lost a batch. LevelDB accepts writes after a failed one; this writer does not, because the log may then
// have a gap.

import { batchKey, encodeBatchNumber } from './batch-numbers.ts';
import type { KeyValueStore, WriteOperation } from './key-value-store.ts';
import type { FailWith } from './store-failure.ts';
import { encodeStoredValue } from './stored-value.ts';
import { SyncTimes } from './sync-times.ts';
import { type After, type Cancel, systemAfter } from './timer.ts';

export interface Operation {
  readonly key: Uint8Array;
  /** null deletes the key. */
  readonly payload: Uint8Array | null;
}

/** 'urgent': a caller waits until it is durable. 'lazy': it can be recomputed, so it waits for the next urgent batch. */
export type Urgency = 'urgent' | 'lazy';

export interface BatchWriterOptions<E extends Error> {
  readonly lastBatch: number;
  /** The longest time that lazy operations wait for an urgent batch. */
  readonly lazyMs: number;
  readonly after?: After;
  readonly failWith: FailWith<E>;
  readonly onPoison: (error: E) => void;
  /** Stores the number of a durable batch elsewhere. The batch counts as written only when this resolves. */
  readonly track?: (batch: number) => Promise<void>;
  /** Low-priority operations to add to the next batch; they never cause a batch themselves. */
  readonly company?: () => readonly Operation[];
}

/** While more bytes than this wait to be written, room() does not resolve. */
const PENDING_BYTES_MAX = 16_777_216;

interface Batch {
  operations: WriteOperation[];
  readonly onDurable: (() => void)[];
  bytes: number;
}

export class BatchWriter<E extends Error> {
  readonly times = new SyncTimes(() => performance.now());
  readonly #store: KeyValueStore;
  readonly #options: BatchWriterOptions<E>;
  #lastBatch: number;
  #durableBatch: number;
  #pending: Batch = emptyBatch();
  #urgent = false;
  #flushing: Promise<void> | undefined;
  #scheduled = false;
  #cancelTimer: Cancel | undefined;
  #failure: E | undefined;
  #waiting: (() => void)[] = [];

  constructor(store: KeyValueStore, options: BatchWriterOptions<E>) {
    this.#store = store;
    this.#options = options;
    this.#lastBatch = options.lastBatch;
    this.#durableBatch = options.lastBatch;
  }

  get durableBatch(): number {
    return this.#durableBatch;
  }

  /** Operations become durable in the order in which they were staged. */
  stage(operations: readonly Operation[], urgency: Urgency, durable?: () => void): void {
    if (this.#failure !== undefined) return;
    for (const operation of operations) {
      const stored = toStored(operation);
      this.#pending.operations.push(stored);
      this.#pending.bytes += stored.key.length + (stored.value?.length ?? 0);
    }
    if (durable !== undefined) this.#pending.onDurable.push(durable);
    if (urgency === 'urgent') this.#urgent = true;
    this.#schedule();
  }

  /** Resolves when the writer accepts more operations. */
  async space(): Promise<void> {
    while (this.#pending.bytes > PENDING_BYTES_MAX && this.#failure === undefined) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
  }

  /** Writes all staged operations and waits until they are durable. Rejects if a write has ever failed. */
  async settle(): Promise<void> {
    while (this.#flushing !== undefined || this.#hasPending) {
      if (this.#failure !== undefined) break;
      if (this.#flushing === undefined) this.#flush();
      await this.#flushing;
    }
    if (this.#failure !== undefined) throw this.#failure;
  }

  get #hasPending(): boolean {
    return this.#pending.operations.length > 0 || this.#pending.onDurable.length > 0;
  }

  #schedule(): void {
    if (this.#flushing !== undefined || this.#scheduled) return;
    if (this.#urgent) {
      // Deferred to the end of this event-loop turn, so that all Raft groups that write in it share the batch.
      this.#scheduled = true;
      queueMicrotask(() => {
        this.#scheduled = false;
        this.#flush();
      });
    } else {
      const { after = systemAfter, lazyMs } = this.#options;
      this.#cancelTimer ??= after(lazyMs, () => this.#flush());
    }
  }

  #flush(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    if (this.#flushing !== undefined || this.#failure !== undefined) return;
    if (!this.#hasPending) return;
    const batch = this.#pending;
    this.#pending = emptyBatch();
    this.#urgent = false;
    this.#flushing = this.#write(batch);
  }

  async #write(batch: Batch): Promise<void> {
    this.#lastBatch += 1;
    const number = encodeBatchNumber(this.#lastBatch);
    batch.operations.push({ key: batchKey(this.#lastBatch), value: number });
    for (const operation of this.#options.company?.() ?? []) {
      batch.operations.push(toStored(operation));
    }
    this.times.begin();
    try {
      await this.#store.write(batch.operations);
      this.times.end();
      await this.#options.track?.(this.#lastBatch);
    } catch (error) {
      this.#flushing = undefined;
      const failure = this.#options.failWith(
        'STORE_WRITE_FAILED',
        `Writing batch ${this.#lastBatch} failed.`,
        {
          cause: error,
        },
      );
      this.#failure = failure;
      this.#resumeWaiting();
      this.#options.onPoison(failure);
      return;
    }
    this.#flushing = undefined;
    this.#durableBatch = this.#lastBatch;
    // Callbacks may stage operations; these must come after the ones that are pending already.
    for (const listener of batch.onDurable) listener();
    this.#resumeWaiting();
    if (this.#hasPending) this.#schedule();
  }

  #resumeWaiting(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const resolve of waiting) resolve();
  }
}

function toStored({ key, payload }: Operation): WriteOperation {
  return { key, value: payload === null ? null : encodeStoredValue(key, payload) };
}

function emptyBatch(): Batch {
  return { operations: [], onDurable: [], bytes: 0 };
}
