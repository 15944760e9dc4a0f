// Implements HPKE (RFC 9180) with the suite that devices use. An encrypted message is the encapsulated key followed by
// the ciphertext.

import {
  createDecipheriv,
  createECDH,
  createHmac,
  createSecretKey,
  type ECDH,
  hkdfSync,
} from 'node:crypto';
import { Aes256Gcm, CipherSuite, DhkemP256HkdfSha256, HkdfSha256 } from '@hpke/core';
import { type Bytes, concatBytes, ENCRYPTION_KEY_BYTES, toBase64url } from '@rockpool/protocol';

const P256_ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;

const suite = new CipherSuite({
  kem: new DhkemP256HkdfSha256(),
  kdf: new HkdfSha256(),
  aead: new Aes256Gcm(),
});

export interface KeyPair {
  readonly point: Bytes;
  readonly ecdh: ECDH;
  /** The JWK includes the private key. */
  readonly jwk: Readonly<Record<'kty' | 'crv' | 'x' | 'y' | 'd', string>>;
}

/** Derives a separate P-256 key pair for each purpose. */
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
  return { point, ecdh, jwk: { kty: 'EC', crv: 'P-256', x, y, d: toBase64url(scalar) } };
}

/** The HPKE library expects whole ArrayBuffers, so a view is copied. */
const bufferOf = (bytes: Bytes) => new Uint8Array(bytes).buffer;

export async function encrypt(point: Bytes, plain: Bytes, info: Bytes): Promise<Bytes> {
  const recipientPublicKey = await suite.kem.deserializePublicKey(bufferOf(point));
  const { enc, ct } = await suite.seal(
    { recipientPublicKey, info: bufferOf(info) },
    bufferOf(plain),
  );
  return concatBytes(new Uint8Array(enc), new Uint8Array(ct));
}

const NOTHING = new Uint8Array(0);
const TAG_BYTES = 16;
const KEM = labeledKdf('KEM\x00\x10');
const SCHEDULE = labeledKdf('HPKE\x00\x10\x00\x01\x00\x02');
/** HPKE's base mode is used, which has no pre-shared key. */
const MODE = concatBytes(Uint8Array.of(0), SCHEDULE.extract(NOTHING, 'psk_id_hash', NOTHING));

/**
 * Resolves with undefined if the message was not encrypted to this key with this `info`. Implements RFC 9180, sections
 * 4.1 and 5.1, by hand, because the library's WebCrypto calls take nine times as long. Speed matters: for each /notify
 * request, the node decrypts two messages per member.
 */
export async function decrypt(
  pair: KeyPair,
  encrypted: Bytes,
  info: Bytes,
): Promise<Bytes | undefined> {
  const [enc, body] = [
    encrypted.subarray(0, ENCRYPTION_KEY_BYTES),
    encrypted.subarray(ENCRYPTION_KEY_BYTES),
  ];
  try {
    const exchanged = KEM.extract(NOTHING, 'eae_prk', pair.ecdh.computeSecret(enc));
    const shared = KEM.expand(exchanged, 'shared_secret', concatBytes(enc, pair.point), 32);
    const context = concatBytes(MODE, SCHEDULE.extract(NOTHING, 'info_hash', info));
    const secret = SCHEDULE.extract(shared, 'secret', NOTHING);
    const key = SCHEDULE.expand(secret, 'key', context, 32);
    const nonce = SCHEDULE.expand(secret, 'base_nonce', context, 12);
    const cipher = createDecipheriv('aes-256-gcm', createSecretKey(key), nonce, {
      authTagLength: TAG_BYTES,
    });
    cipher.setAuthTag(body.subarray(-TAG_BYTES));
    return concatBytes(cipher.update(body.subarray(0, -TAG_BYTES)), cipher.final());
  } catch {
    return undefined;
  }
}

/** Implements LabeledExtract and LabeledExpand (RFC 9180, section 4) for outputs of up to 32 bytes. */
function labeledKdf(suiteId: string) {
  const labeled = (label: string) => Buffer.from(`HPKE-v1${suiteId}${label}`);
  // The key is wrapped in a KeyObject, because Node 24 takes several times as long with plain bytes.
  const hmac = (key: Bytes, ...parts: Bytes[]) =>
    createHmac('sha256', createSecretKey(key)).update(Buffer.concat(parts)).digest();
  return {
    extract: (salt: Bytes, label: string, input: Bytes) => hmac(salt, labeled(label), input),
    expand: (key: Bytes, label: string, info: Bytes, length: number) =>
      hmac(key, Uint8Array.of(0, length), labeled(label), info, Uint8Array.of(1)).subarray(
        0,
        length,
      ),
  };
}
