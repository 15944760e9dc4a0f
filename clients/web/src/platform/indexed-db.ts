import { type OpenDBCallbacks, openDB, unwrap, wrap } from 'idb';

/**
 * Opens version 1 of a database. `idb` makes a `done` promise for every transaction, which nobody awaits after a read or after a
 * failed request. Its rejection would count as unhandled when the browser aborts the transaction.
 */
export async function openIndexedDb<Schema>(name: string, callbacks: OpenDBCallbacks<Schema>) {
  // The caller hears of the failure through its request.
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
