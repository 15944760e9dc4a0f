// Implements CryptoPort with WebCrypto.

import { fromBase64url, toBase64url } from '@rockpool/protocol';
import type { CryptoPort, KeyPair } from '../ports.ts';
import { loadHpke } from './load-hpke.ts';
import type { Subtle } from './subtle.ts';
import { asArrayBuffer, createVerifier, ECDSA, ES256 } from './verifier.ts';

const ECDH = { name: 'ECDH', namedCurve: 'P-256' };

/** Works both in browsers and in Node. */
export function createWebCrypto(subtle: Subtle): CryptoPort {
  return {
    ...createVerifier(subtle),
    encrypt: async (point, plain, info) => (await loadHpke()).encrypt(point, plain, info),
    open: async (pair, encrypted, info) => {
      // The import fails if the private and public keys do not belong together.
      const keys = await importPair(subtle, pair).catch(() => undefined);
      return keys && (await loadHpke()).decryptWith(keys, encrypted, info);
    },
    withSubtle: (run) => run(subtle),
    async sha256(data) {
      return new Uint8Array(await subtle.digest('SHA-256', asArrayBuffer(data)));
    },
    async createInviteKey() {
      const pair = (await subtle.generateKey(ECDSA, true, ['sign', 'verify'])) as CryptoKeyPair;
      const pub = new Uint8Array((await subtle.exportKey('raw', pair.publicKey)) as ArrayBuffer);
      const { d } = await subtle.exportKey('jwk', pair.privateKey);
      const priv = d === undefined ? undefined : fromBase64url(d);
      if (priv === undefined) throw new Error('the platform exported no private key');
      return { priv, pub };
    },
    async signWithInviteKey(priv, pub, message) {
      const key = await subtle.importKey('jwk', jwkOf({ priv, pub }), ECDSA, false, ['sign']);
      return new Uint8Array(await subtle.sign(ES256, key, asArrayBuffer(message)));
    },
  };
}

function jwkOf({ priv, pub }: KeyPair) {
  const [d, x, y] = [
    toBase64url(priv),
    toBase64url(pub.subarray(1, 33)),
    toBase64url(pub.subarray(33)),
  ];
  return { kty: 'EC', crv: 'P-256', d, x, y };
}

async function importPair(subtle: Subtle, pair: KeyPair): Promise<CryptoKeyPair> {
  return {
    privateKey: await subtle.importKey('jwk', jwkOf(pair), ECDH, false, ['deriveBits']),
    publicKey: await subtle.importKey('raw', asArrayBuffer(pair.pub), ECDH, true, []),
  } as CryptoKeyPair;
}
