// Wraps the mailbox's LevelDB: loads the rows, and writes changes in order, combining several changes into one synced
// batch.

import { mkdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  decodeStoredValue,
  encodeStoredValue,
  type FailWith,
  type KeyRange,
  type LevelStore,
  type Operation,
  openLevelStore,
  repairDatabase,
  type StoreFailureCode,
} from '@rockpool/storage';
import { LEVELDB_LEAVES_DRIVE_CACHE } from '@rockpool/system/abilities';
import { keepOthersOut } from '@rockpool/system/directories';
import { syncDirectory } from '@rockpool/system/files';
import { asBuffer, FORMAT, FORMAT_KEY } from './rows.ts';

const ROWS_PER_READ = 4096;

class DatabaseFailure extends Error {
  readonly code: StoreFailureCode;

  constructor(code: StoreFailureCode, detail: string, options?: ErrorOptions) {
    super(detail, options);
    this.code = code;
  }
}

export class Database {
  readonly #level: LevelStore;
  hasFailed = false;
  #next: { readonly operations: Operation[]; readonly written: Promise<void> } | undefined;
  #last: Promise<void> = Promise.resolve();

  readonly #dir: string;
  #lockId: bigint | undefined;

  private constructor(level: LevelStore, dir: string) {
    this.#level = level;
    this.#dir = dir;
  }

  /** Rejects with a DatabaseFailure. `damaged` is called whenever LevelDB finds one of its files damaged. */
  static async open(dir: string, damaged: () => void): Promise<Database> {
    await mkdir(dir, { recursive: true, mode: 0o700 });
    await keepOthersOut(dir);
    const level = await openLevelStore(dir, (...failure) => {
      if (failure[0] === 'STORE_DAMAGED') damaged();
      return new DatabaseFailure(...failure);
    });
    const database = new Database(level, dir);
    try {
      database.#lockId = await lockIdIn(dir);
      const [format] = await database.get([FORMAT_KEY]);
      if (format === undefined)
        await database.write([{ key: FORMAT_KEY, payload: Uint8Array.of(FORMAT) }]);
      else if (format[0] !== FORMAT) throw new DatabaseFailure('STORE_VERSION', dir);
      return database;
    } catch (error) {
      await level.close();
      throw error;
    }
  }

  /**
   * Must be called before `open`. Resolves with undefined if the database was intact, and otherwise with the number of
   * places where rows were lost.
   */
  static repair(dir: string, checksTables: boolean): Promise<number | undefined> {
    const failWith: FailWith = (...failure) => new DatabaseFailure(...failure);
    return repairDatabase(dir, { checksTables, failWith });
  }

  /**
   * Resolves with whether the database's directory was deleted or replaced. LevelDB does not notice, and goes on
   * writing to unlinked files.
   */
  async isGone(): Promise<boolean> {
    const lockId = await lockIdIn(this.#dir);
    return lockId === undefined || lockId !== this.#lockId;
  }

  /** A damaged row counts as missing. If any requested row is in an unreadable table, all requested rows count as missing. */
  async get(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    const values = await this.#level.getMany(keys).catch((error: unknown) => {
      if (error instanceof DatabaseFailure && error.code === 'STORE_DAMAGED') return [];
      throw error;
    });
    return keys.map((key, place) => payloadOf(key, values[place]));
  }

  /** The payload of a damaged row is undefined. */
  async each(
    range: KeyRange,
    visit: (key: Buffer, payload: Buffer | undefined) => void,
  ): Promise<void> {
    const cursor = this.#level.cursor(range);
    try {
      let rows = await cursor.next(ROWS_PER_READ);
      for (; rows.length > 0; rows = await cursor.next(ROWS_PER_READ)) {
        for (const [key, value] of rows) {
          const payload = payloadOf(key, value);
          visit(asBuffer(key), payload && asBuffer(payload));
        }
      }
    } finally {
      await cursor.close();
    }
  }

  /** Resolves with the first `max` keys of a range, once all earlier writes have finished. */
  async keys(range: KeyRange, max: number): Promise<readonly Uint8Array[]> {
    await this.#last;
    const [cursor, keys] = [this.#level.cursor(range), [] as Uint8Array[]];
    try {
      while (keys.length < max) {
        const rows = await cursor.next(max - keys.length);
        if (rows.length === 0) break;
        for (const [key] of rows) keys.push(key);
      }
      return keys;
    } finally {
      await cursor.close();
    }
  }

  /** Resolves when the operations are durable. After one failure all writes fail, because LevelDB's log may have a gap. */
  write(operations: readonly Operation[]): Promise<void> {
    if (this.#next === undefined) {
      const batch: Operation[] = [];
      const before = this.#last.finally(() => {
        this.#next = undefined;
      });
      this.#last = before.then(async () => {
        await this.#level.write(batch.map(stored));
        if (LEVELDB_LEAVES_DRIVE_CACHE) await syncDirectory(this.#dir);
      });
      this.#last.catch(() => {
        this.hasFailed = true;
      });
      this.#next = { operations: batch, written: this.#last };
    }
    for (const operation of operations) this.#next.operations.push(operation);
    return this.#next.written;
  }

  /** Rewrites the files in which rows of the range were deleted. No row may have `from` or `to` as its key. */
  async erase({ from, to }: KeyRange): Promise<void> {
    await this.#last;
    // Compacting an empty range only flushes LevelDB's write-ahead log into a table.
    await this.#level.compact(from, from);
    // The flush may put a row and its tombstone into one table of the deepest level. LevelDB compacts such a table only
    // if a table above overlaps it (google/leveldb#454). Deleting the two end keys of the range creates that overlap.
    await this.write([from, to].map((key) => ({ key, payload: null })));
    await this.#level.compact(from, to);
  }

  /** Rejects if a table is damaged. */
  verify(): Promise<void> {
    return this.#level.verify();
  }

  tableBytes(range: KeyRange): Promise<number> {
    return this.#level.tableBytes(range);
  }

  async close(): Promise<void> {
    await Promise.allSettled([this.#last]);
    await this.#level.close();
  }
}

/** Resolves with the inode number of the LOCK file. LevelDB keeps that file open, so no other file can get the same number. */
async function lockIdIn(dir: string): Promise<bigint | undefined> {
  try {
    return (await stat(join(dir, 'LOCK'), { bigint: true })).ino;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw error;
  }
}

function stored({ key, payload }: Operation) {
  return { key, value: payload && encodeStoredValue(key, payload) };
}

function payloadOf(key: Uint8Array, value: Uint8Array | undefined): Uint8Array | undefined {
  const decoded = value && decodeStoredValue(key, value);
  return decoded?.ok ? decoded.payload : undefined;
}
