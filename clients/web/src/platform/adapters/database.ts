// Opens this origin's IndexedDB, which stores the engine's rows and this device's keys. The keys are CryptoKey objects,
// and the private ones are not extractable.

import type { DBSchema, IDBPDatabase } from 'idb';
import { openIndexedDb } from '../indexed-db.ts';

export const DATABASE = 'rockpool';
/** This database stores the rows, encrypted, while the browser is locked with a passkey. */
export const LOCKED_DATABASE = 'rockpool-locked';
/**
 * The row with this key says how to unlock a locked browser. The key cannot collide with the engine's row keys, which
 * start with a lower-case letter.
 */
export const LOCK_ROW = 'LOCK';

interface Schema extends DBSchema {
  rows: { key: string; value: Uint8Array };
  keys: { key: string; value: CryptoKeyPair };
}

export type DatabaseConnection = IDBPDatabase<Schema>;

export interface Database {
  /**
   * Runs `work`, and runs it again on a new connection if the browser closed the first one, as happens to
   * pages in the background. The first run may have been committed, so `work` must be idempotent.
   */
  run<T>(work: (connection: DatabaseConnection) => Promise<T>): Promise<T>;
  close(): Promise<void>;
}

export async function openDatabase(name = DATABASE): Promise<Database> {
  const database = reconnectingDatabase(() => connect(name));
  await database.run(async () => {});
  return database;
}

export function reconnectingDatabase(connect: () => Promise<DatabaseConnection>): Database {
  let current: Promise<DatabaseConnection> | undefined;
  let closed = false;
  const attempt = async <T>(work: (connection: DatabaseConnection) => Promise<T>) => {
    if (closed) throw new Error('the database was closed');
    const used = current ?? connect();
    current = used;
    try {
      return await work(await used);
    } catch (cause) {
      // If the connection did not open, `cause` is that failure.
      const opened = await used.catch(() => undefined);
      // The next call opens a new connection. Other work on the closed connection may fail.
      if (current === used && (opened === undefined || mayBeDisconnected(cause))) {
        current = undefined;
        opened?.close();
      }
      throw cause;
    }
  };
  return {
    run: (work) =>
      attempt(work).catch((cause) => {
        if (closed || !mayBeDisconnected(cause)) throw cause;
        return attempt(work);
      }),
    async close() {
      closed = true;
      // A connection that did not open needs no closing.
      (await current?.catch(() => undefined))?.close();
    },
  };
}

/** Browsers report a closed connection as InvalidStateError, AbortError or, in WebKit, UnknownError. */
function mayBeDisconnected(cause: unknown): boolean {
  return cause instanceof DOMException && cause.name !== 'QuotaExceededError';
}

function connect(name: string): Promise<DatabaseConnection> {
  return openIndexedDb<Schema>(name, {
    upgrade(database) {
      database.createObjectStore('rows');
      database.createObjectStore('keys');
    },
    // This connection is closed when another tab upgrades the database, because the upgrade would otherwise wait
    // forever.
    blocking(_current, _blocked, event) {
      (event.target as IDBDatabase).close();
    },
  });
}
