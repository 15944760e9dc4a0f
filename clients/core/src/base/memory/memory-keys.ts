// Implements the key store in memory.

import type { KeyStore } from '../webcrypto/device-keys.ts';

export class MemoryKeys implements KeyStore {
  protected readonly pairs = new Map<string, CryptoKeyPair>();

  async get(name: string): Promise<CryptoKeyPair | undefined> {
    return this.pairs.get(name);
  }

  async put(name: string, pair: CryptoKeyPair): Promise<void> {
    this.pairs.set(name, pair);
  }

  async delete(name: string): Promise<void> {
    this.pairs.delete(name);
  }
}
