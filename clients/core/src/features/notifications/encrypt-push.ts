// Encrypts a message for Web Push (RFC 8291), as a single record of aes128gcm (RFC 8188).

import { type Bytes, concatBytes, utf8 } from '@rockpool/protocol';

/** Declares the part of SubtleCrypto that this file uses. */
interface Subtle {
  generateKey(algorithm: object, extractable: boolean, usages: string[]): Promise<CryptoKeyPair>;
  exportKey(format: 'raw', key: CryptoKey): Promise<ArrayBuffer>;
  importKey(
    format: 'raw',
    data: Bytes,
    algorithm: object | string,
    extractable: boolean,
    usages: string[],
  ): Promise<CryptoKey>;
  deriveBits(algorithm: object, key: CryptoKey, bits: number): Promise<ArrayBuffer>;
  encrypt(algorithm: object, key: CryptoKey, data: Bytes): Promise<ArrayBuffer>;
}

const ECDH = { name: 'ECDH', namedCurve: 'P-256' };
/** These bytes encode a record size of 4096, and the length of the key that follows. */
const HEADER = Uint8Array.of(0, 0, 0x10, 0, 65);
const LAST_RECORD = 2;

interface PushEncryption {
  /** `key` is the browser's public key, and `auth` is its 16-byte secret. */
  readonly key: Bytes;
  readonly auth: Bytes;
  /** The salt is 16 random bytes. */
  readonly salt: Bytes;
  /** The plaintext is padded to this length, which must exceed the message's length. */
  readonly paddedBytes: number;
  /** A fixed key pair is only for testing against the RFC's example. Otherwise each message gets a new key pair. */
  readonly sender?: CryptoKeyPair;
}

/** Rejects if `key` is not a point on P-256. */
export async function encryptPush(
  webCrypto: object,
  plain: Bytes,
  options: PushEncryption,
): Promise<Bytes> {
  return (await preparePush(webCrypto, options))(plain);
}

/** The function has only one key and nonce, so it rejects a second message. */
export type EncryptOnce = (plain: Bytes) => Promise<Bytes>;

/** Derives the key in advance, which is most of the work and does not depend on the message. */
export async function preparePush(
  webCrypto: object,
  options: PushEncryption,
): Promise<EncryptOnce> {
  const { key, auth, salt, paddedBytes } = options;
  const subtle = webCrypto as Subtle;
  const hkdf = async (salt: Bytes, secret: Bytes, info: Bytes, length: number) => {
    const input = await subtle.importKey('raw', secret, 'HKDF', false, ['deriveBits']);
    const algorithm = { name: 'HKDF', hash: 'SHA-256', salt, info };
    return new Uint8Array(await subtle.deriveBits(algorithm, input, length * 8));
  };
  const sender = options.sender ?? (await subtle.generateKey(ECDH, false, ['deriveBits']));
  const point = new Uint8Array(await subtle.exportKey('raw', sender.publicKey));
  const browser = await subtle.importKey('raw', key, ECDH, false, []);
  const shared = await subtle.deriveBits({ ...ECDH, public: browser }, sender.privateKey, 256);
  const info = concatBytes(utf8('WebPush: info\0'), key, point);
  const secret = await hkdf(auth, new Uint8Array(shared), info, 32);
  const contentKey = await hkdf(salt, secret, utf8('Content-Encoding: aes128gcm\0'), 16);
  const iv = await hkdf(salt, secret, utf8('Content-Encoding: nonce\0'), 12);
  const unused = [await subtle.importKey('raw', contentKey, 'AES-GCM', false, ['encrypt'])];
  return async (plain) => {
    const aes = unused.pop();
    if (aes === undefined) throw new Error('the key of a push was used before');
    const padded = new Uint8Array(paddedBytes);
    padded.set(plain);
    padded.set([LAST_RECORD], plain.length);
    const encrypted = await subtle.encrypt({ name: 'AES-GCM', iv }, aes, padded);
    return concatBytes(salt, HEADER, point, new Uint8Array(encrypted));
  };
}
