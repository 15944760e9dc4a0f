// The page for borrowed computers keeps keys, messages and files in memory only. It never opens the data that the
// computer's owner may have at the same address.

import { log } from '../log.ts';
import { BORROWED_PAGE } from '../place/place.ts';

/** `location` is undefined in tests that run without a page. */
const { location } = globalThis as { readonly location?: Location };

export const isBorrowedComputer = location?.pathname === BORROWED_PAGE;

export type PageStorage = Pick<Storage, 'getItem' | 'setItem' | 'removeItem'> & {
  keys?(): Iterable<string>;
};

/** Lists the keys of any page storage. localStorage has no `keys` method, but exposes its keys as properties. */
export function keysIn(storage: PageStorage): readonly string[] {
  return [...(storage.keys?.() ?? Object.keys(storage))];
}

/** Returns the storage for small settings and drafts. */
export function pageStorage(): PageStorage {
  return isBorrowedComputer ? memoryStorage : (replacementStorage ?? localStorage);
}

let replacementStorage: PageStorage | undefined;

/**
 * Replaces localStorage as the page's storage. The replacement normally encrypts drafts. With the passkey lock on, it
 * also encrypts settings. In an agent's window, it stores both in the agent.
 */
export function setPageStorage(storage: PageStorage): void {
  replacementStorage = storage;
}

const values = new Map<string, string>();
const memoryStorage = {
  keys: () => values.keys(),
  getItem: (key: string) => values.get(key) ?? null,
  setItem: (key: string, value: string) => void values.set(key, value),
  removeItem: (key: string) => void values.delete(key),
};

/**
 * Stores a value that the page can work without, such as the pool that was open last. If the disk is full, the value is
 * lost and nothing is thrown.
 */
export function storeIfPossible(key: string, value: string): void {
  try {
    pageStorage().setItem(key, value);
  } catch (cause) {
    log.warn('A setting was not stored.', cause);
  }
}
