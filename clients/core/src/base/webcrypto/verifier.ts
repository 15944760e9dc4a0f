// Verifies signatures with WebCrypto. An invalid key makes a verification fail instead of throwing.

import { type Bytes, parseCoseKey, toBase64url } from '@rockpool/protocol';
import type { CryptoPort } from '../ports.ts';
import type { Subtle, SubtleKey } from './subtle.ts';

export const ECDSA = { name: 'ECDSA', namedCurve: 'P-256' };
export const ES256 = { name: 'ECDSA', hash: 'SHA-256' };
const RS256 = { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' };
/** Imported device keys are cached, because all records of a device are verified with the same key. */
const POINTS_CACHED_MAX = 256;

export const asArrayBuffer = (bytes: Bytes) => bytes as Uint8Array<ArrayBuffer>;

export function createVerifier(subtle: Subtle): Pick<CryptoPort, 'verifyP256' | 'verifyCose'> {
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
  };
}
