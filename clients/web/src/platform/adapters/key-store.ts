// Stores this device's key pairs in IndexedDB.

import type { Database } from './database.ts';

/** Stores CryptoKey pairs. Private keys are not extractable, so their bytes are never available here. */
export function browserKeyStore(database: Database) {
  /** A cache, because loading a pair costs more than signing with it, and a live broadcast signs 25 times a second. */
  const found = new Map<string, CryptoKeyPair>();
  return {
    async get(name: string) {
      const pair = found.get(name) ?? (await database.run((open) => open.get('keys', name)));
      if (pair !== undefined) found.set(name, pair);
      return pair;
    },
    async put(name: string, pair: CryptoKeyPair) {
      await database.run((open) => open.put('keys', pair, name));
      found.delete(name);
    },
    async delete(name: string) {
      await database.run((open) => open.delete('keys', name));
      found.delete(name);
    },
  };
}
