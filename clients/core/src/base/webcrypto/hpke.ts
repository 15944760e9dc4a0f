// Implements HPKE (RFC 9180) in base mode with DHKEM(P-256, HKDF-SHA256), HKDF-SHA256 and AES-256-GCM. An encrypted
// message is the encapsulated key (65 bytes) followed by the ciphertext. The library receives the whole key pair,
// because it cannot derive the public key from a non-extractable private key.

import { Aes256Gcm, CipherSuite, DhkemP256HkdfSha256, HkdfSha256 } from '@hpke/core';
import { type Bytes, concatBytes, ENCRYPTION_KEY_BYTES } from '@rockpool/protocol';

const suite = new CipherSuite({
  kem: new DhkemP256HkdfSha256(),
  kdf: new HkdfSha256(),
  aead: new Aes256Gcm(),
});

/** Copies the bytes, because the library expects a whole ArrayBuffer. */
function copyToOwnBuffer(bytes: Bytes): Uint8Array<ArrayBuffer> {
  return new Uint8Array(bytes);
}

export async function encrypt(point: Bytes, plain: Bytes, info: Bytes): Promise<Bytes> {
  const recipientPublicKey = await suite.kem.deserializePublicKey(copyToOwnBuffer(point).buffer);
  const { ct, enc } = await suite.seal(
    { recipientPublicKey, info: copyToOwnBuffer(info).buffer },
    copyToOwnBuffer(plain).buffer,
  );
  return concatBytes(new Uint8Array(enc), new Uint8Array(ct));
}

/** Resolves with undefined if the message was not encrypted to this key with this `info`. */
export async function decryptWith(
  pair: CryptoKeyPair,
  encrypted: Bytes,
  info: Bytes,
): Promise<Bytes | undefined> {
  if (encrypted.length <= ENCRYPTION_KEY_BYTES) return undefined;
  try {
    const plain = await suite.open(
      {
        recipientKey: pair,
        enc: copyToOwnBuffer(encrypted.subarray(0, ENCRYPTION_KEY_BYTES)).buffer,
        info: copyToOwnBuffer(info).buffer,
      },
      copyToOwnBuffer(encrypted.subarray(ENCRYPTION_KEY_BYTES)).buffer,
    );
    return new Uint8Array(plain);
  } catch {
    return undefined;
  }
}
