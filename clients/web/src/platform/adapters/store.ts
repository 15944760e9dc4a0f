// Implements the engine's key-value store on IndexedDB, and lets only one tab write at a time.

import { type StorePort, SUMMARY_ROWS } from '@rockpool/client-core';
import { type Database, type DatabaseConnection, LOCK_ROW } from './database.ts';

/** Appended to a prefix, this character sorts after every key with that prefix, because keys are ASCII. */
const KEY_RANGE_END = '\uffff';
/**
 * The row with this key names the tab that may write. The key cannot collide with the engine's row keys, which start
 * with a lower-case letter.
 */
const OWNER = 'OWNER';

/**
 * The version byte after the tab's id in the OWNER row. If it is missing or differs, the stored pool summaries may be
 * stale. Releases up to 0.3.0 write no byte, and change pools without updating their summaries. Release 0.4.0 writes 1,
 * and leaves the picture of the first screen in a summary when the person blocks somebody or is removed.
 */
const OWNER_ROW_VERSION = 2;
const OWNER_ID_BYTES = 16;

type Rows = Parameters<StorePort['write']>[0];

/**
 * Opens the store and makes this tab its owner. Each batch checks the owner in its own transaction, so a
 * previous tab that has not noticed the change cannot write any more.
 */
export async function openStoreAsOwner(database: Database, id: Uint8Array): Promise<StorePort> {
  const owner = Uint8Array.of(...id, OWNER_ROW_VERSION);
  await database.run(async (open) => {
    const { store, done } = beginTransaction(open, 'readwrite');
    const isEarlier = isOwnerOfOlderRelease(await store.get(OWNER));
    const summaries = isEarlier && IDBKeyRange.bound(SUMMARY_ROWS, SUMMARY_ROWS + KEY_RANGE_END);
    await Promise.all([summaries && store.delete(summaries), store.put(owner, OWNER), done]);
  });
  return storeOf(database, owner);
}

/**
 * Opens the store on a disk that has no space even for the owner's id. This tab becomes the owner with its first batch
 * that fits, unless another tab has taken the store over by then. Returns undefined if outdated pool summaries would
 * have to be deleted first.
 */
export async function openFullStore(
  database: Database,
  id: Uint8Array,
): Promise<StorePort | undefined> {
  const former = await database.run((open) => open.get('rows', OWNER));
  if (former === undefined || isOwnerOfOlderRelease(former)) return undefined;
  return storeOf(database, Uint8Array.of(...id, OWNER_ROW_VERSION), former);
}

type ReadingRows = ReturnType<typeof beginTransaction<'readonly'>>['store'];

function storeOf(database: Database, owner: Uint8Array, former?: Uint8Array): StorePort {
  /**
   * Beginning a transaction costs more than a read, so reads share a transaction for as long as it accepts requests and
   * no write has begun.
   */
  let reading: ReadingRows | undefined;
  const read = <T>(ask: (rows: ReadingRows) => Promise<T>) =>
    database.run((open) => {
      try {
        if (reading !== undefined) return ask(reading);
      } catch {
        // The shared transaction has ended, which can only be found out by trying it. Any other error recurs below.
      }
      reading = beginTransaction(open, 'readonly').store;
      const begun = reading;
      const forget = () => {
        if (reading === begun) reading = undefined;
      };
      begun.transaction.done.then(forget, forget);
      return ask(begun);
    });
  return {
    get: (key) => read((rows) => rows.get(key)),
    async write(rows) {
      // Copy the values, because the caller may reuse its buffers while the owner is being checked.
      const own = rows.map(([key, value]) => [key, value?.slice()] as const);
      await database.run((open) => {
        reading = undefined;
        return writeAs(owner, former, open, own);
      });
    },
    async list(prefix) {
      const range = IDBKeyRange.bound(prefix, prefix + KEY_RANGE_END);
      const [keys, values] = await read((rows) =>
        Promise.all([rows.getAllKeys(range), rows.getAll(range)]),
      );
      return keys.map((key, i) => [key, values[i] ?? new Uint8Array(0)] as const);
    },
    lastOfEach: (prefix) =>
      database.run(async (open) => {
        const { store } = beginTransaction(open, 'readonly');
        const rows: (readonly [string, Uint8Array])[] = [];
        // A group is the keys that are equal up to their last slash. Each group gets a new cursor, because Chromium
        // advances a backward cursor by visiting every row on the way.
        for (let end = prefix + KEY_RANGE_END; end > prefix; ) {
          const cursor = await store.openCursor(
            IDBKeyRange.bound(prefix, end, false, true),
            'prev',
          );
          if (cursor === null) break;
          const { key, value } = cursor;
          rows.unshift([key, value]);
          // This bound skips the rest of the group, whose keys all sort after their common prefix.
          end = key.slice(0, key.lastIndexOf('/') + 1);
        }
        return rows;
      }),
  };
}

function isOwnerOfOlderRelease(owner: Uint8Array | undefined): boolean {
  return (
    owner !== undefined && (owner.length === OWNER_ID_BYTES || owner.at(-1) !== OWNER_ROW_VERSION)
  );
}

/**
 * Reads a pool's summary without owning the store. Returns undefined if the lock is on, because a browser that is being
 * locked may still have its unencrypted rows.
 */
export function readSummary(database: Database, poolId: string): Promise<Uint8Array | undefined> {
  return database.run(async (open) => {
    const { store } = beginTransaction(open, 'readonly');
    const keys = [OWNER, LOCK_ROW, SUMMARY_ROWS + poolId];
    const [owner, lock, summary] = await Promise.all(keys.map((key) => store.get(key)));
    return lock || isOwnerOfOlderRelease(owner) ? undefined : summary;
  });
}

async function writeAs(
  owner: Uint8Array,
  former: Uint8Array | undefined,
  open: DatabaseConnection,
  rows: Rows,
): Promise<void> {
  const transaction = beginTransaction(open, 'readwrite');
  const currentOwner = String(await transaction.store.get(OWNER));
  const takesOver = former !== undefined && currentOwner === String(former);
  if (!takesOver && currentOwner !== String(owner)) {
    transaction.abort();
    throw new Error('this tab cannot write to the store, because another tab has taken it over');
  }
  for (const [key, value] of takesOver ? [...rows, [OWNER, owner] as const] : rows) {
    // A failed `delete` also rejects `done`, which is awaited below.
    if (value === undefined) transaction.store.delete(key).catch(() => {});
    // A failed `put` also rejects `done`.
    else transaction.store.put(value, key).catch(() => {});
  }
  await transaction.done;
}

function beginTransaction<Mode extends 'readonly' | 'readwrite'>(
  open: DatabaseConnection,
  mode: Mode,
) {
  return open.transaction('rows', mode, { durability: 'strict' });
}
