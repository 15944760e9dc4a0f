import t from 'tap';
import type { Database, DatabaseConnection } from '../src/platform/adapters/database.ts';
import { openStoreAsOwner } from '../src/platform/adapters/store.ts';

/** The part of a database that the store's writes use: one atomic transaction at a time. */
function fakeDatabase(rows: Map<string, Uint8Array>): Database {
  const transaction = () => {
    const batch = new Map<string, Uint8Array | undefined>();
    const end = Promise.withResolvers<void>();
    // As `openIndexedDb` does.
    end.promise.catch(() => {});
    let aborted = false;
    setImmediate(() => {
      if (aborted) return;
      for (const [key, value] of batch) {
        if (value === undefined) rows.delete(key);
        else rows.set(key, value);
      }
      end.resolve();
    });
    const abort = () => {
      aborted = true;
      end.reject(new DOMException('aborted', 'AbortError'));
    };
    const store = {
      get: async (key: string) => rows.get(key),
      put: async (value: Uint8Array, key: string) => void batch.set(key, value),
      delete: async (key: string) => void batch.set(key, undefined),
    };
    return { store, done: end.promise, abort };
  };
  const put = async (_store: string, value: Uint8Array, key: string) => void rows.set(key, value);
  const open = { transaction, put } as unknown as DatabaseConnection;
  return { run: (work) => work(open), close: async () => {} };
}

t.test('a tab that no longer owns the store writes nothing to it', async (t) => {
  const rows = new Map<string, Uint8Array>();
  const database = fakeDatabase(rows);
  const first = await openStoreAsOwner(database, Uint8Array.of(1));
  await first.write([['a', Uint8Array.of(1)]]);
  const second = await openStoreAsOwner(database, Uint8Array.of(2));
  await t.rejects(first.write([['a', Uint8Array.of(9)]]), { message: /another tab/ });
  await second.write([['b', Uint8Array.of(2)]]);
  t.same([...(rows.get('a') ?? [])], [1]);
  t.same([...(rows.get('b') ?? [])], [2]);
});
