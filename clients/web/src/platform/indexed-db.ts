// Opens IndexedDB databases so that aborted transactions cause no unhandled rejections.

import { type OpenDBCallbacks, openDB, unwrap, wrap } from 'idb';

/**
 * Opens version 1 of a database. `idb` creates a `done` promise for every transaction, and nobody awaits it after a
 * read or a failed request. The promise is marked as handled, because it rejects when the browser aborts the
 * transaction.
 */
export async function openIndexedDb<Schema>(name: string, callbacks: OpenDBCallbacks<Schema>) {
  // The caller learns of a failure through its own request.
  const markHandled = ({ done }: { done: Promise<void> }) => void done.catch(() => {});
  const database = await openDB<Schema>(name, 1, {
    ...callbacks,
    upgrade(made, from, to, transaction, event) {
      markHandled(transaction);
      callbacks.upgrade?.(made, from, to, transaction, event);
    },
  });
  const native = unwrap(database) as IDBDatabase;
  native.transaction = (...options) => {
    const transaction = IDBDatabase.prototype.transaction.apply(native, options);
    markHandled(wrap(transaction));
    return transaction;
  };
  return database;
}
