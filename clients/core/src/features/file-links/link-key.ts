// [LINK-1] Encrypts the WebRTC signaling between a visitor and the serving device with the file link's key. The cipher
// is AES-256-GCM, and a random nonce precedes the ciphertext.

import { type Bytes, concatBytes, encodeCbor, utf8 } from '@rockpool/protocol';
import {
  type AnonymousSessionSignal,
  decodeAnonymousSessionSignal,
} from '@rockpool/protocol/file-link';
import type { Platform } from '../../base/ports.ts';

const NONCE_BYTES = 12;

export type SessionSide = 'visitor' | 'device';
export type LinkPlatform = Pick<Platform, 'clock' | 'random' | 'sockets' | 'peers' | 'crypto'>;

type Cipher = (parameters: object, key: unknown, data: Bytes) => Promise<ArrayBuffer>;
interface AesSubtle {
  importKey(format: 'raw', key: Bytes, name: string, exports: false, uses: string[]): unknown;
  encrypt: Cipher;
  decrypt: Cipher;
}

export class LinkKey {
  readonly #platform: LinkPlatform;
  readonly #key: Bytes;

  constructor(platform: LinkPlatform, key: Bytes) {
    this.#platform = platform;
    this.#key = key;
  }

  async encrypt(sender: SessionSide, signal: AnonymousSessionSignal): Promise<Bytes> {
    const nonce = this.#platform.random.bytes(NONCE_BYTES);
    return concatBytes(nonce, await this.#run('encrypt', sender, nonce, encodeCbor(signal)));
  }

  /** Decrypts a signal. Resolves to undefined unless `sender` encrypted a valid signal with this key. */
  async open(sender: SessionSide, body: Bytes): Promise<AnonymousSessionSignal | undefined> {
    const [nonce, encrypted] = [body.subarray(0, NONCE_BYTES), body.subarray(NONCE_BYTES)];
    // A failure is expected here, because a signal for another link does not decrypt with this key.
    const plain = await this.#run('decrypt', sender, nonce, encrypted).catch(() => undefined);
    const decoded = plain && decodeAnonymousSessionSignal(plain);
    return decoded?.ok ? decoded.value : undefined;
  }

  async #run(
    use: 'encrypt' | 'decrypt',
    sender: SessionSide,
    iv: Bytes,
    data: Bytes,
  ): Promise<Bytes> {
    const additionalData = utf8(`rockpool/visit/v1\0${sender}`);
    const result = await this.#platform.crypto.withSubtle?.(async (given) => {
      const subtle = given as AesSubtle;
      const key = await subtle.importKey('raw', this.#key, 'AES-GCM', false, [use]);
      return subtle[use]({ name: 'AES-GCM', iv, additionalData }, key, data);
    });
    if (result === undefined) throw new Error('this platform has no WebCrypto');
    return new Uint8Array(result);
  }
}
