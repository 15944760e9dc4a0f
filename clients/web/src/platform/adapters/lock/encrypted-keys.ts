// Stores this device's keys in a locked browser, as encrypted rows with the public point (65 bytes) and the private key
// (PKCS #8). Keys from before the lock remain CryptoKey handles, because no page can export their private keys to
// encrypt them. Those keys count as exposed until the device has new ones.

import type { StorePort } from '@rockpool/client-core';
import { concatBytes } from '@rockpool/protocol';

/** This prefix cannot collide with the engine's row keys, which start with a lower-case letter. */
const PREFIX = 'KEY/';
const POINT_BYTES = 65;

const USAGES = {
  ECDSA: { private: ['sign'], public: ['verify'] },
  ECDH: { private: ['deriveBits'], public: [] },
} as const satisfies Record<string, Record<string, readonly KeyUsage[]>>;

export interface KeyHandles {
  get(name: string): Promise<CryptoKeyPair | undefined>;
  put(name: string, pair: CryptoKeyPair): Promise<void>;
  delete(name: string): Promise<void>;
}

/** `put` needs a pair whose private key is extractable. `get` returns a pair whose private key is not. */
export function encryptedKeys(
  store: StorePort,
  exposed: KeyHandles,
): KeyHandles & { isExposed(name: string): Promise<boolean> } {
  return {
    async get(name) {
      const row = await store.get(PREFIX + name);
      return row === undefined ? exposed.get(name) : importPair(name, row);
    },
    async put(name, { publicKey, privateKey }) {
      const point = new Uint8Array(await crypto.subtle.exportKey('raw', publicKey));
      const secret = new Uint8Array(await crypto.subtle.exportKey('pkcs8', privateKey));
      await store.write([[PREFIX + name, concatBytes(point, secret)]]);
    },
    async delete(name) {
      await store.write([[PREFIX + name, undefined]]);
      await exposed.delete(name);
    },
    isExposed: async (name) => (await exposed.get(name)) !== undefined,
  };
}

export async function encryptedKeyNames(store: StorePort): Promise<readonly string[]> {
  return (await store.list(PREFIX)).map(([key]) => key.slice(PREFIX.length));
}

async function importPair(name: string, row: Uint8Array): Promise<CryptoKeyPair> {
  // The engine's name for a key pair ends in the pair's purpose.
  const algorithm = {
    name: name.endsWith(':ecdh') ? 'ECDH' : 'ECDSA',
    namedCurve: 'P-256',
  } as const;
  const usages = USAGES[algorithm.name];
  const [point, secret] = [row.slice(0, POINT_BYTES), row.slice(POINT_BYTES)];
  const { subtle } = crypto;
  return {
    publicKey: await subtle.importKey('raw', point, algorithm, true, usages.public),
    privateKey: await subtle.importKey('pkcs8', secret, algorithm, false, usages.private),
  };
}
