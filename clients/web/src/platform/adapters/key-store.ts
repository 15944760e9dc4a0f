import type { Database } from './database.ts';

/** Stores CryptoKey pairs. Private keys are not extractable, so their bytes are never available here. */
export function browserKeyStore(database: Database) {
  return {
    get: (name: string) => database.run((open) => open.get('keys', name)),
    put: async (name: string, pair: CryptoKeyPair) => {
      await database.run((open) => open.put('keys', pair, name));
    },
    delete: (name: string) => database.run((open) => open.delete('keys', name)),
  };
}
