// Stores the engine's rows in LevelDB. If acknowledged rows are missing or damaged, opening or reading the store fails
// with an AgentError, so that the engine never gets wrong data.

import { existsSync } from 'node:fs';
import { access } from 'node:fs/promises';
import { join } from 'node:path';
import { isNewerStore, type StorePort } from '@rockpool/client-core';
import {
  BatchWriter,
  decodeStoredValue,
  type FailWith,
  type KeyRange,
  type KeyValue,
  LastBatch,
  type LevelStore,
  openLevelStore,
  readLastBatch,
  type StoreFailureCode,
} from '@rockpool/storage';
import { AgentError, type AgentErrorCode } from '../agent-errors.ts';
import type { DataDirectory } from '../data-directory.ts';
import { DiskFullError } from '../disk-full.ts';
import { StoreEraser, WAITING_KIND } from './store-eraser.ts';

/** The first byte of a key is the kind of the row. Batch numbers and the eraser use other first bytes. */
export const ROW_KIND = { engine: 0x20, deviceKey: 0x21 } as const;
export type RowKind = (typeof ROW_KIND)[keyof typeof ROW_KIND];

const PAGE_ROWS = 1_000;
const SLASH = '/'.charCodeAt(0);

export interface DeviceStore {
  /** Returns a port for the rows of one kind. Rows of other kinds are not visible through that port. */
  rows(kind: RowKind): StorePort;
  /** Finishes running writes, and refuses later writes. */
  close(): Promise<void>;
}

/** Rejects with AgentError. `onFailed` is called once if a write fails; the store then refuses all further writes. */
export async function openDeviceStore(
  directory: DataDirectory,
  onFailed: (error: AgentError) => void,
): Promise<DeviceStore> {
  const last = await LastBatch.open(directory.lastBatchFile, { sync: true }).catch(
    (error: unknown) => {
      throw storeFailure('STORE_OPEN_FAILED', directory.lastBatchFile, { cause: error });
    },
  );
  let database: LevelStore | undefined;
  try {
    await requireStoreFiles(directory, last);
    database = await openLevelStore(directory.store, storeFailure);
    await database.verify();
    const batch = await readLastBatch(database, storeFailure);
    last.requireNotBehind(batch, storeFailure);
    await last.track(batch);
    const store = new LevelDeviceStore(database, { batch, last, onFailed });
    if (await isNewerStore(store.rows(ROW_KIND.engine)))
      throw new AgentError('AGENT_STORE_VERSION', directory.store);
    await store.resumeErasing();
    return store;
  } catch (error) {
    await database?.close();
    await last.close();
    throw error;
  }
}

/**
 * Returns true if an agent has locked the store, without reading any row. A damaged store counts as not locked, and the
 * next start reports the damage.
 */
export async function isStoreLocked(directory: DataDirectory): Promise<boolean> {
  // The check comes first, because opening a missing store would make LevelDB create one.
  if (!existsSync(join(directory.store, 'CURRENT'))) return false;
  try {
    await (await openLevelStore(directory.store, storeFailure)).close();
    return false;
  } catch (error) {
    return error instanceof AgentError && error.code === 'AGENT_RUNNING';
  }
}

/** Refuses a store whose files are missing, because LevelDB would silently create an empty store. */
async function requireStoreFiles(directory: DataDirectory, last: LastBatch): Promise<void> {
  if (last.known === 0) return;
  const current = join(directory.store, 'CURRENT');
  await access(current).catch((error: unknown) => {
    throw storeFailure('STORE_BEHIND', `${current} is missing.`, { cause: error });
  });
}

const AGENT_ERROR_CODES: Readonly<Record<StoreFailureCode, AgentErrorCode>> = {
  STORE_IN_USE: 'AGENT_RUNNING',
  STORE_OPEN_FAILED: 'AGENT_STORE_OPEN_FAILED',
  STORE_SHORTAGE: 'AGENT_STORE_SHORTAGE',
  STORE_DAMAGED: 'AGENT_STORE_DAMAGED',
  STORE_HOLE: 'AGENT_STORE_DAMAGED',
  STORE_BEHIND: 'AGENT_STORE_DAMAGED',
  STORE_VERSION: 'AGENT_STORE_VERSION',
  STORE_WRITE_FAILED: 'AGENT_STORE_WRITE_FAILED',
};

const storeFailure: FailWith<AgentError> = (code, detail, options) => {
  const text = allMessages(options?.cause);
  if (/No space left|quota exceeded/i.test(text)) return new DiskFullError(detail, options);
  return new AgentError(AGENT_ERROR_CODES[code], detail, options);
};

/** Returns the messages of an error and all its causes. The innermost cause has LevelDB's own message. */
function allMessages(error: unknown): string {
  if (!(error instanceof Error)) return '';
  return `${error.message}\n${allMessages(error.cause)}`;
}

interface StoreAtStart {
  readonly batch: number;
  readonly last: LastBatch;
  readonly onFailed: (error: AgentError) => void;
}

class LevelDeviceStore implements DeviceStore {
  readonly #database: LevelStore;
  readonly #last: LastBatch;
  readonly #writer: BatchWriter<AgentError>;
  readonly #waiting = new Set<(error: AgentError) => void>();
  readonly #eraser: StoreEraser;
  readonly #reads = new Set<Promise<unknown>>();
  #failed: AgentError | undefined;
  #closed = false;

  constructor(database: LevelStore, { batch, last, onFailed }: StoreAtStart) {
    this.#database = database;
    this.#last = last;
    const fail = (error: AgentError) => {
      if (this.#failed !== undefined) return;
      this.#failed = error;
      for (const reject of this.#waiting) reject(error);
      this.#waiting.clear();
      onFailed(error);
    };
    this.#writer = new BatchWriter<AgentError>(database, {
      lastBatch: batch,
      lazyMs: 0,
      failWith: storeFailure,
      track: (number) => last.track(number),
      onPoison: fail,
    });
    this.#eraser = new StoreEraser({
      database,
      write: (operations) => this.#write(operations),
      readsEnded: () => Promise.allSettled(this.#reads),
      onFailed: (cause) =>
        fail(storeFailure('STORE_WRITE_FAILED', 'Erasing deleted rows failed.', { cause })),
    });
  }

  async resumeErasing(): Promise<void> {
    const range = { from: Uint8Array.of(WAITING_KIND), to: Uint8Array.of(WAITING_KIND + 1) };
    this.#eraser.add((await this.#all(range)).map(([key]) => key.subarray(1)));
  }

  async #reading<T>(read: Promise<T>): Promise<T> {
    this.#reads.add(read);
    try {
      return await read;
    } finally {
      this.#reads.delete(read);
    }
  }

  rows(kind: RowKind): StorePort {
    return {
      get: async (key) => {
        const stored = keyOf(kind, key);
        const [value] = await this.#reading(this.#database.getMany([stored]));
        return value === undefined ? undefined : payloadOf(stored, value);
      },
      getSync: (key) => {
        const stored = keyOf(kind, key);
        const value = this.#database.getSync(stored);
        return value === undefined ? undefined : payloadOf(stored, value);
      },
      write: async (rows, erased = []) => {
        // The engine may still write after it was stopped, and such a write must not be reported as a disk failure.
        if (this.#closed) throw this.#failed ?? new Error('the store is closed');
        const operations = rows.map(([key, value]) => {
          return { key: keyOf(kind, key), payload: value ?? null };
        });
        return this.#write([
          ...operations,
          ...this.#eraser.add(erased.map((key) => keyOf(kind, key))),
        ]);
      },
      list: async (prefix) => {
        const rows = await this.#reading(this.#all(rangeOf(kind, prefix)));
        return rows.map(([key, value]) => [rowName(key), payloadOf(key, value)] as const);
      },
      lastOfEach: async (prefix) => {
        const rows = await this.#reading(this.#lastOfEach(rangeOf(kind, prefix)));
        return rows.map(([key, value]) => [rowName(key), payloadOf(key, value)] as const);
      },
    };
  }

  async close(): Promise<void> {
    this.#closed = true;
    try {
      await this.#eraser.close();
      // onFailed has already reported a failed write.
      await this.#writer.settle().catch(() => {});
    } finally {
      await this.#database.close();
      await this.#last.close();
    }
  }

  #write(operations: Parameters<BatchWriter<AgentError>['stage']>[0]): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#failed !== undefined) return reject(this.#failed);
      this.#waiting.add(reject);
      this.#writer.stage(operations, 'urgent', () => {
        this.#waiting.delete(reject);
        resolve();
      });
    });
  }

  /**
   * Reads backwards, and jumps from the last row of one group of keys to the last row of the previous group. The keys
   * of a group are equal up to their last slash.
   */
  async #lastOfEach({ from, to }: KeyRange): Promise<readonly KeyValue[]> {
    const rows: KeyValue[] = [];
    for (let end = to; ; ) {
      const row = await this.#database.last({ from, to: end });
      if (row === undefined) return rows.reverse();
      rows.push(row);
      const [key] = row;
      end = key.subarray(0, key.lastIndexOf(SLASH) + 1);
    }
  }

  async #all(range: KeyRange): Promise<readonly KeyValue[]> {
    const cursor = this.#database.cursor(range);
    try {
      const rows: KeyValue[] = [];
      for (;;) {
        const page = await cursor.next(PAGE_ROWS);
        if (page.length === 0) return rows;
        rows.push(...page);
      }
    } finally {
      await cursor.close();
    }
  }
}

function keyOf(kind: RowKind, key: string): Uint8Array {
  const name = Buffer.from(key);
  const stored = new Uint8Array(1 + name.length);
  stored[0] = kind;
  stored.set(name, 1);
  return stored;
}

function rowName(stored: Uint8Array): string {
  return Buffer.from(stored.subarray(1)).toString();
}

/** The last byte of a prefix can always be incremented, because UTF-8 never contains 0xff. */
function rangeOf(kind: RowKind, prefix: string): KeyRange {
  const from = keyOf(kind, prefix);
  const to = from.slice();
  to[to.length - 1] = (to[to.length - 1] ?? 0) + 1;
  return { from, to };
}

function payloadOf(key: Uint8Array, value: Uint8Array): Uint8Array {
  const decoded = decodeStoredValue(key, value);
  if (decoded.ok) return new Uint8Array(decoded.payload);
  throw storeFailure(decoded.code, `This concerns the row ${rowName(key)}.`);
}
