// Implements DeviceKeyPort with WebCrypto. The platform's KeyStore stores the key handles (IndexedDB, memory)
// or their encrypted bytes (desktop).

import type { Bytes } from '@rockpool/protocol';
import type { DeviceKeyPort } from '../ports.ts';
import { loadHpke } from './load-hpke.ts';
import type { Subtle } from './subtle.ts';

/** Stores key pairs by name. A store that uses structured clone, as IndexedDB does, can hold non-extractable keys. */
export interface KeyStore {
  get(name: string): Promise<CryptoKeyPair | undefined>;
  put(name: string, pair: CryptoKeyPair): Promise<void>;
  delete(name: string): Promise<void>;
  /** Resolves with whether somebody may have a copy of the key pair. Without this method, no pair counts as exposed. */
  isExposed?(name: string): Promise<boolean>;
}

const ECDSA = { name: 'ECDSA', namedCurve: 'P-256' };
const ECDH = { name: 'ECDH', namedCurve: 'P-256' };
const SIGNATURE = { name: 'ECDSA', hash: 'SHA-256' };

export interface DeviceKeyOptions {
  /**
   * Makes the private keys that are passed to the store extractable. A store that cannot keep key handles needs this
   * option: it encrypts the keys' bytes, and returns non-extractable keys.
   */
  readonly exportable?: boolean;
}

/** Works both in browsers and in Node. */
export function createDeviceKeys(
  subtle: Subtle,
  store: KeyStore,
  { exportable = false }: DeviceKeyOptions = {},
): DeviceKeyPort {
  async function loadPair(name: string, use: 'sign' | 'ecdh'): Promise<CryptoKeyPair> {
    const pair = await store.get(`${name}:${use}`);
    if (pair === undefined) throw new Error(`the key store has no device keys named ${name}`);
    return pair;
  }
  async function generate(
    algorithm: typeof ECDSA,
    usages: ('sign' | 'verify' | 'deriveBits')[],
  ): Promise<CryptoKeyPair> {
    return (await subtle.generateKey(algorithm, exportable, usages)) as CryptoKeyPair;
  }
  async function points(sign: CryptoKeyPair, ecdh: CryptoKeyPair) {
    return { sign: await point(sign), ecdh: await point(ecdh) };
  }
  async function point(pair: CryptoKeyPair): Promise<Bytes> {
    return new Uint8Array((await subtle.exportKey('raw', pair.publicKey)) as ArrayBuffer);
  }
  const { isExposed } = store;
  return {
    ...(isExposed && { isExposed: (name: string) => isExposed(`${name}:sign`) }),
    async create(name) {
      const sign = await generate(ECDSA, ['sign', 'verify']);
      const ecdh = await generate(ECDH, ['deriveBits']);
      await store.put(`${name}:sign`, sign);
      await store.put(`${name}:ecdh`, ecdh);
      return points(sign, ecdh);
    },
    async load(name) {
      const sign = await store.get(`${name}:sign`);
      const ecdh = await store.get(`${name}:ecdh`);
      return sign && ecdh && points(sign, ecdh);
    },
    async remove(name) {
      await store.delete(`${name}:sign`);
      await store.delete(`${name}:ecdh`);
    },
    async sign(name, message) {
      const { privateKey } = await loadPair(name, 'sign');
      const data = message as Uint8Array<ArrayBuffer>;
      return new Uint8Array(await subtle.sign(SIGNATURE, privateKey, data));
    },
    async open(name, encrypted, info) {
      const { decryptWith } = await loadHpke();
      return decryptWith(await loadPair(name, 'ecdh'), encrypted, info);
    },
  };
}
