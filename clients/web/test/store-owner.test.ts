import t from 'tap';
import type { Database, DatabaseConnection } from '../src/platform/adapters/database.ts';
import { openFullStore, openStoreAsOwner } from '../src/platform/adapters/store.ts';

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
  const get = async (_store: string, key: string) => rows.get(key);
  const open = { transaction, put, get } as unknown as DatabaseConnection;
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

t.test(
  'a tab that has started on a full disk takes the store over with its first batch',
  async (t) => {
    const database = fakeDatabase(new Map());
    const row = [['a', Uint8Array.of(1)]] as const;
    const first = await openStoreAsOwner(database, Uint8Array.of(1));
    const full = await openFullStore(database, Uint8Array.of(2));
    await full!.write(row);
    await t.rejects(first.write(row), { message: /another tab/ });
    await full!.write(row);
    const overtaken = await openFullStore(database, Uint8Array.of(3));
    await openStoreAsOwner(database, Uint8Array.of(4));
    await t.rejects(overtaken!.write(row), { message: /another tab/ });
  },
);
