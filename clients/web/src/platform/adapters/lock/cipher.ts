// Encrypts one piece of stored data at a time. Format: version u8 (1) | nonce (12) | AES-256-GCM of the data. The
// piece's name is additional authenticated data, so that no piece can be swapped for another.

import { type Bytes, concatBytes, utf8 } from '@rockpool/protocol';

const VERSION = 1;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const HEAD_BYTES = 1 + NONCE_BYTES;
/** Encryption makes a piece longer by this many bytes. */
export const CIPHER_OVERHEAD_BYTES = HEAD_BYTES + TAG_BYTES;
export const KEY_BYTES = 32;

export interface Cipher {
  /** The caller may reuse `plain` after the call. */
  encrypt(name: string, plain: Bytes): Promise<Bytes>;
  /** Decrypts a piece. Rejects if the key or the name is wrong, or if the data was changed. */
  open(name: string, encrypted: Bytes): Promise<Bytes>;
}

/** Encrypts with a random key. With random nonces, one key may encrypt up to 2^32 pieces (NIST SP 800-38D, section 8.3). */
export async function cipherWithKey(key: Bytes): Promise<Cipher> {
  return cipherWith(await crypto.subtle.importKey('raw', own(key), 'AES-GCM', false, USAGES));
}

/** Encrypts with a key that is derived from the secret for this purpose only (HKDF, RFC 5869). */
export async function cipherWithSecret(secret: Bytes, purpose: string): Promise<Cipher> {
  const derived = {
    name: 'HKDF',
    hash: 'SHA-256',
    salt: new Uint8Array(0),
    info: own(utf8(purpose)),
  };
  const source = await crypto.subtle.importKey('raw', own(secret), 'HKDF', false, ['deriveKey']);
  const kind = { name: 'AES-GCM', length: 8 * KEY_BYTES };
  return cipherWith(await crypto.subtle.deriveKey(derived, source, kind, false, USAGES));
}

const USAGES: readonly KeyUsage[] & KeyUsage[] = ['encrypt', 'decrypt'];

function cipherWith(key: CryptoKey): Cipher {
  const options = (name: string, nonce: Bytes) => ({
    name: 'AES-GCM',
    iv: own(nonce),
    additionalData: own(utf8(name)),
  });
  return {
    async encrypt(name, plain) {
      const nonce = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
      const encrypted = await crypto.subtle.encrypt(options(name, nonce), key, own(plain));
      return concatBytes(Uint8Array.of(VERSION), nonce, new Uint8Array(encrypted));
    },
    async open(name, encrypted) {
      if (encrypted[0] !== VERSION || encrypted.length < CIPHER_OVERHEAD_BYTES)
        throw new Error('a value is not in the form in which a locked browser stores data');
      const nonce = encrypted.subarray(1, HEAD_BYTES);
      const data = own(encrypted.subarray(HEAD_BYTES));
      return new Uint8Array(await crypto.subtle.decrypt(options(name, nonce), key, data));
    },
  };
}

/**
 * Casts the bytes for the DOM types, which require a view over an unshared ArrayBuffer. The project's byte arrays
 * always are such views.
 */
export function own(bytes: Bytes): Uint8Array<ArrayBuffer> {
  return bytes as Uint8Array<ArrayBuffer>;
}
