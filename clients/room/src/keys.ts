// Signatures, and the encryption of signals between two peers.

import { type Bytes, concatBytes, type SignatureCheck, taggedHash } from '@rockpool/protocol';
import { createVerifier } from '../../core/src/base/webcrypto/verifier.ts';

export const ECDSA = { name: 'ECDSA', namedCurve: 'P-256' };
export const ECDH = { name: 'ECDH', namedCurve: 'P-256' };
const NONCE_BYTES = 12;

const source = (bytes: Bytes) => bytes as Uint8Array<ArrayBuffer>;
let verifier: ReturnType<typeof createVerifier> | undefined;

export async function verifyAll(checks: readonly SignatureCheck[]): Promise<boolean> {
  verifier ??= createVerifier(crypto.subtle);
  const { verifyP256, verifyCose } = verifier;
  const results = checks.map((it) =>
    it.kind === 'p256'
      ? verifyP256(it.point, it.message, it.signature)
      : verifyCose(it.key, it.message, it.signature),
  );
  return (await Promise.all(results)).every(Boolean);
}

export interface OwnKey {
  readonly key: CryptoKey;
  readonly point: Bytes;
}

/** The private half cannot be exported. */
export async function createKey(algorithm: EcKeyGenParams): Promise<OwnKey> {
  const pair = await crypto.subtle.generateKey(algorithm, false, [
    algorithm === ECDH ? 'deriveBits' : 'sign',
  ]);
  const point = new Uint8Array(await crypto.subtle.exportKey('raw', pair.publicKey));
  return { key: pair.privateKey, point };
}

export async function sign(key: CryptoKey, message: Bytes): Promise<Bytes> {
  return new Uint8Array(
    await crypto.subtle.sign({ name: 'ECDSA', hash: 'SHA-256' }, key, source(message)),
  );
}

export interface Cipher {
  encrypt(plain: Bytes): Promise<Bytes>;
  /** Undefined unless the other peer has sealed it. */
  open(encrypted: Bytes): Promise<Bytes | undefined>;
}

/** [APP-10] Undefined if `point` is not on the curve. */
export async function createCipher(
  own: CryptoKey,
  point: Bytes,
  self: Bytes,
  other: Bytes,
): Promise<Cipher | undefined> {
  const { subtle } = crypto;
  const importing = subtle.importKey('raw', source(point), ECDH, false, []);
  // The card of a peer can have any bytes. Such a peer is not connected.
  const theirs = await importing.catch(() => undefined);
  if (theirs === undefined) return undefined;
  const secret = new Uint8Array(await subtle.deriveBits({ ...ECDH, public: theirs }, own, 256));
  const keyFor = (from: Bytes, to: Bytes, use: KeyUsage) =>
    subtle.importKey('raw', source(taggedHash('appsignal', secret, from, to)), 'AES-GCM', false, [
      use,
    ]);
  const [out, into] = await Promise.all([
    keyFor(self, other, 'encrypt'),
    keyFor(other, self, 'decrypt'),
  ]);
  return {
    async encrypt(plain) {
      const iv = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
      return concatBytes(
        iv,
        new Uint8Array(await subtle.encrypt({ name: 'AES-GCM', iv }, out, source(plain))),
      );
    },
    open(encrypted) {
      const iv = source(encrypted.subarray(0, NONCE_BYTES));
      return subtle
        .decrypt({ name: 'AES-GCM', iv }, into, source(encrypted.subarray(NONCE_BYTES)))
        .then(
          (plain) => new Uint8Array(plain),
          () => undefined,
        );
    },
  };
}
