// Implements CryptoPort with WebCrypto. An invalid key makes a verification fail instead of throwing.

import { type Bytes, fromBase64url, parseCoseKey, toBase64url } from '@rockpool/protocol';
import type { CryptoPort, KeyPair } from '../ports.ts';
import { loadHpke } from './load-hpke.ts';
import type { Subtle, SubtleKey } from './subtle.ts';

const ECDSA = { name: 'ECDSA', namedCurve: 'P-256' };
const ECDH = { name: 'ECDH', namedCurve: 'P-256' };
const ES256 = { name: 'ECDSA', hash: 'SHA-256' };
const RS256 = { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' };
/** Imported device keys that are cached, because all records of a device are verified with the same key. */
const POINTS_CACHED_MAX = 256;

const asArrayBuffer = (bytes: Bytes) => bytes as Uint8Array<ArrayBuffer>;

/** For browsers and Node. */
export function createWebCrypto(subtle: Subtle): CryptoPort {
  const importedPoints = new Map<string, Promise<SubtleKey>>();

  function pointKey(point: Bytes): Promise<SubtleKey> {
    const name = toBase64url(point);
    let key = importedPoints.get(name);
    if (key === undefined) {
      if (importedPoints.size >= POINTS_CACHED_MAX)
        importedPoints.delete(importedPoints.keys().next().value ?? '');
      key = subtle.importKey('raw', asArrayBuffer(point), ECDSA, false, ['verify']);
      importedPoints.set(name, key);
    }
    return key;
  }

  async function verifyP256(point: Bytes, message: Bytes, signature: Bytes): Promise<boolean> {
    try {
      return await subtle.verify(
        ES256,
        await pointKey(point),
        asArrayBuffer(signature),
        asArrayBuffer(message),
      );
    } catch {
      return false;
    }
  }

  return {
    verifyP256,
    seal: async (point, plain, info) => (await loadHpke()).seal(point, plain, info),
    open: async (pair, sealed, info) => {
      // Importing fails for halves that do not belong together.
      const keys = await importPair(subtle, pair).catch(() => undefined);
      return keys && (await loadHpke()).openSealed(keys, sealed, info);
    },
    withSubtle: (run) => run(subtle),
    async sha256(data) {
      return new Uint8Array(await subtle.digest('SHA-256', asArrayBuffer(data)));
    },
    async verifyCose(key, message, signature) {
      const parsed = parseCoseKey(key);
      if (!parsed.ok) return false;
      const cose = parsed.value;
      try {
        if (cose.alg === -7) return await verifyP256(cose.point, message, signature);
        if (cose.alg === -8) {
          const algorithm = { name: 'Ed25519' };
          const edKey = await subtle.importKey('raw', asArrayBuffer(cose.x), algorithm, false, [
            'verify',
          ]);
          return await subtle.verify(
            algorithm,
            edKey,
            asArrayBuffer(signature),
            asArrayBuffer(message),
          );
        }
        const jwk = { kty: 'RSA', n: toBase64url(cose.n), e: toBase64url(cose.e) };
        const rsaKey = await subtle.importKey('jwk', jwk, RS256, false, ['verify']);
        return await subtle.verify(RS256, rsaKey, asArrayBuffer(signature), asArrayBuffer(message));
      } catch {
        return false;
      }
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
