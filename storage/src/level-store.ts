// Opens a LevelDB database in one directory. LevelDB's lock file keeps a second process out. Every write is synced.
// Compression is off, because table-file.ts can verify only uncompressed tables, and keys, hashes and signatures
// hardly compress.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { fileFailure } from './file-failure.ts';
import type {
  Cursor,
  KeyRange,
  KeyValue,
  KeyValueStore,
  WriteOperation,
} from './key-value-store.ts';
import { retryDuringShortage, shortageOf } from './shortage.ts';
import type { FailWith } from './store-failure.ts';
import { checkTable } from './table-file.ts';

const BINARY_ENCODING = { keyEncoding: 'view', valueEncoding: 'view' } as const;
/** For a reader that has a cache of its own. */
const UNCACHED = { ...BINARY_ENCODING, fillCache: false };
const CACHE_BYTES = 33_554_432;
/** Twice LevelDB's default. Fewer and larger tables need less compaction. */
const WRITE_BUFFER_BYTES = 8_388_608;
/**
 * The buffer's size varies at random by up to this share. Replicas write the same data, so equal buffers would fill
 * up at the same time and slow down all replicas at once. One slow replica does not delay a majority.
 */
const WRITE_BUFFER_SPREAD = 0.3;
/** A larger batch is not reused, so that its memory is freed. */
const REUSED_BATCH_BYTES_MAX = 1_048_576;

type Level = ClassicLevel<Uint8Array, Uint8Array>;

export interface LevelStore extends KeyValueStore {
  /** Blocks the thread while it reads. */
  getSync(key: Uint8Array): Uint8Array | undefined;
  /** The pair with the highest key in the range. */
  last(range: KeyRange): Promise<KeyValue | undefined>;
  /** Writes the log into a table, and merges the tables that have keys from `first` to `last` down to the deepest of them. */
  compact(first: Uint8Array, last: Uint8Array): Promise<void>;
  /** About how many bytes of the tables lie in the range. */
  tableBytes(range: KeyRange): Promise<number>;
}

/** Opens or creates the database. Rejects with STORE_IN_USE, STORE_SHORTAGE, STORE_DAMAGED or STORE_OPEN_FAILED. */
export async function openLevelStore(location: string, failWith: FailWith): Promise<LevelStore> {
  const db: Level = new ClassicLevel(location, {
    ...BINARY_ENCODING,
    cacheSize: CACHE_BYTES,
    writeBufferSize: randomWriteBufferBytes(),
    compression: false,
  });
  try {
    await db.open();
  } catch (error) {
    const code = causeCode(error);
    if (code === 'LEVEL_LOCKED') throw failWith('STORE_IN_USE', location, { cause: error });
    const defaultCode = code === 'LEVEL_CORRUPTION' ? 'STORE_DAMAGED' : 'STORE_OPEN_FAILED';
    throw fileFailure(location, error, { failWith, defaultCode });
  }
  const fail = (error: unknown) => throwStoreError(error, failWith);
  const batches = new ReusedBatch(db);
  return {
    getMany: (keys) => retryDuringShortage(() => db.getMany([...keys])).catch(fail),
    getSync: (key) => {
      try {
        return db.getSync(key, UNCACHED);
      } catch (error) {
        return fail(error);
      }
    },
    cursor: (range) => levelCursor(db, range, fail),
    last: (range) => lastPair(db, range).catch(fail),
    compact: (first, last) => db.compactRange(first, last),
    tableBytes: ({ from, to }) => db.approximateSize(from, to),
    verify: (pause) => verifyTables(db, { location, failWith }, pause),
    write: (operations) => batches.store(operations),
    close: () => db.close(),
  };
}

/** Rejects with STORE_IN_USE if another process has the database open. LevelDB takes its lock before it refuses these options. */
export async function refuseIfInUse(location: string, failWith: FailWith): Promise<void> {
  const db = new ClassicLevel(location, { createIfMissing: false, errorIfExists: true });
  await db.open().catch((error: unknown) => {
    if (causeCode(error) === 'LEVEL_LOCKED')
      throw failWith('STORE_IN_USE', location, { cause: error });
  });
}

function randomWriteBufferBytes(): number {
  const deviation = WRITE_BUFFER_SPREAD * (2 * Math.random() - 1);
  return Math.round(WRITE_BUFFER_BYTES * (1 + deviation));
}

/** The private methods of a chained batch, which abstract-level documents for implementers of databases. */
interface ChainedBatch {
  _put(key: Uint8Array, value: Uint8Array): void;
  _del(key: Uint8Array): void;
  _clear(): void;
  _write(options: { readonly sync: true }): Promise<void>;
  close(): Promise<void>;
}

/**
 * Writes with a chained batch that is reused. Passing the operations as an array costs twice as much, since each is
 * copied. The public methods of a chained batch allow only one write, and its native memory, which the garbage
 * collector does not account for, is then freed late.
 */
class ReusedBatch {
  readonly #db: Level;
  #reusable: ChainedBatch | undefined;

  constructor(db: Level) {
    this.#db = db;
  }

  async store(operations: readonly WriteOperation[]): Promise<void> {
    const batch = this.#nextBatch();
    let bytes = 0;
    for (const { key, value } of operations) {
      if (value === null) batch._del(key);
      else batch._put(key, value);
      bytes += key.length + (value?.length ?? 0);
    }
    await batch._write({ sync: true });
    batch._clear();
    if (bytes > REUSED_BATCH_BYTES_MAX || this.#reusable !== undefined) await batch.close();
    else this.#reusable = batch;
  }

  /** The batch to reuse, or a new one. Throws if the database is closed. */
  #nextBatch(): ChainedBatch {
    const reusable = this.#db.status === 'open' ? this.#reusable : undefined;
    this.#reusable = undefined;
    return reusable ?? (this.#db.batch() as unknown as ChainedBatch);
  }
}

function levelCursor(db: Level, range: KeyRange, fail: (error: unknown) => never): Cursor {
  const iterator = db.iterator({ gte: range.from, lt: range.to });
  return {
    next: (limit) => iterator.nextv(limit).catch(fail),
    seek: (key) => iterator.seek(key),
    close: () => iterator.close(),
  };
}

async function lastPair(db: Level, { from, to }: KeyRange): Promise<KeyValue | undefined> {
  const iterator = db.iterator({ gte: from, lt: to, reverse: true, limit: 1 });
  try {
    return await iterator.next();
  } finally {
    await iterator.close();
  }
}

/** Checks only the tables in use, so a table that a crash left incomplete does not matter. */
async function verifyTables(
  db: Level,
  { location, failWith }: { readonly location: string; readonly failWith: FailWith },
  pause: () => Promise<unknown> = async () => {},
): Promise<void> {
  for (const number of tablesOf(db)) {
    const name = `${number.padStart(6, '0')}.ldb`;
    let file: Uint8Array;
    try {
      file = await retryDuringShortage(() => readFile(join(location, name)));
    } catch (error) {
      // LevelDB has merged the table into another one in the meantime.
      if (!tablesOf(db).includes(number)) continue;
      throw fileFailure(`Table ${name}`, error, { failWith, defaultCode: 'STORE_DAMAGED' });
    }
    const verdict = checkTable(file);
    if (verdict === 'version') throw failWith('STORE_VERSION', `Table ${name} is compressed.`);
    if (verdict === 'damaged') throw failWith('STORE_DAMAGED', `Table ${name} is damaged.`);
    await pause();
  }
}

/**
 * Numbers of the table files in use. LevelDB lists them as " NUMBER:BYTES['first key' .. 'last key']", with escaped
 * keys.
 */
function tablesOf(db: Level): readonly string[] {
  const lines = db.getProperty('leveldb.sstables').matchAll(/^ (\d+):\d+\[/gm);
  return Array.from(lines, ([, number = '']) => number);
}

/** Damage that LevelDB finds gets the same code as a value with a wrong checksum. */
function throwStoreError(error: unknown, failWith: FailWith): never {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  const isFileError = code === 'LEVEL_CORRUPTION' || code === 'LEVEL_IO_ERROR';
  if (!isFileError && shortageOf(error) === undefined) throw error;
  throw fileFailure('A file of the database', error, { failWith, defaultCode: 'STORE_DAMAGED' });
}

function causeCode(error: unknown): unknown {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause instanceof Error && 'code' in cause ? cause.code : undefined;
}
