// HPKE (RFC 9180) with the suite that devices use. A sealed message is the encapsulated key followed by the ciphertext.

import { createECDH, hkdfSync } from 'node:crypto';
import { Aes256Gcm, CipherSuite, DhkemP256HkdfSha256, HkdfSha256 } from '@hpke/core';
import { type Bytes, concatBytes, SEAL_KEY_BYTES, toBase64url } from '@rockpool/protocol';

const P256_ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;

const suite = new CipherSuite({
  kem: new DhkemP256HkdfSha256(),
  kdf: new HkdfSha256(),
  aead: new Aes256Gcm(),
});

export interface KeyPair {
  readonly point: Bytes;
  /** With the private part. */
  readonly jwk: Readonly<Record<'kty' | 'crv' | 'x' | 'y' | 'd', string>>;
}

/** A P-256 key for one purpose. */
export function deriveKeyPair(secret: Bytes, purpose: 'vapid' | 'seal' | 'ticket'): KeyPair {
  const wide = Buffer.from(hkdfSync('sha256', secret, '', `rockpool/push-${purpose}-key/v1`, 48));
  const scalar = (BigInt(`0x${wide.toString('hex')}`) % (P256_ORDER - 1n)) + 1n;
  return keyPairOf(Buffer.from(scalar.toString(16).padStart(64, '0'), 'hex'));
}

export function keyPairOf(scalar: Bytes): KeyPair {
  const ecdh = createECDH('prime256v1');
  ecdh.setPrivateKey(scalar);
  const point = new Uint8Array(ecdh.getPublicKey());
  const [x, y] = [toBase64url(point.subarray(1, 33)), toBase64url(point.subarray(33))];
  return { point, jwk: { kty: 'EC', crv: 'P-256', x, y, d: toBase64url(scalar) } };
}

/** The library expects whole buffers. */
const bufferOf = (bytes: Bytes) => new Uint8Array(bytes).buffer;

export async function seal(point: Bytes, plain: Bytes, info: Bytes): Promise<Bytes> {
  const recipientPublicKey = await suite.kem.deserializePublicKey(bufferOf(point));
  const { enc, ct } = await suite.seal(
    { recipientPublicKey, info: bufferOf(info) },
    bufferOf(plain),
  );
  return concatBytes(new Uint8Array(enc), new Uint8Array(ct));
}

/** Undefined if the message was not sealed to this key with this info. */
export async function open(pair: KeyPair, sealed: Bytes, info: Bytes): Promise<Bytes | undefined> {
  try {
    const recipientKey = await suite.kem.importKey('jwk', pair.jwk, false);
    const enc = bufferOf(sealed.subarray(0, SEAL_KEY_BYTES));
    const body = bufferOf(sealed.subarray(SEAL_KEY_BYTES));
    return new Uint8Array(await suite.open({ recipientKey, enc, info: bufferOf(info) }, body));
  } catch {
    return undefined;
  }
}
