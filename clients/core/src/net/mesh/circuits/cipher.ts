// Implements the cryptography of circuits (encrypted tunnels through a third device) with WebCrypto: ECDH for the
// handshake, and AES-256-GCM for the data. Each channel of a circuit is a "lane", whose data is sent in "pieces".

import { type Bytes, concatBytes } from '@rockpool/protocol';
import { keyAndNextSecret, PIECE_FLAGS, pieceNonce } from '@rockpool/protocol/circuit';
import type { CryptoPort } from '../../../base/ports.ts';

interface Gcm {
  readonly name: 'AES-GCM';
  readonly iv: Bytes;
  readonly additionalData: Bytes;
}

interface CircuitSubtle {
  generateKey(
    algorithm: object,
    extractable: false,
    usages: string[],
  ): Promise<{ publicKey: object; privateKey: object }>;
  exportKey(format: 'raw', key: object): Promise<ArrayBuffer>;
  importKey(
    format: 'raw',
    data: Bytes,
    algorithm: object | string,
    extractable: false,
    usages: string[],
  ): Promise<object>;
  deriveBits(algorithm: object, key: object, bits: number): Promise<ArrayBuffer>;
  encrypt(algorithm: Gcm, key: object, data: Bytes): Promise<ArrayBuffer>;
  decrypt(algorithm: Gcm, key: object, data: Bytes): Promise<ArrayBuffer>;
}

const ECDH = { name: 'ECDH', namedCurve: 'P-256' };

function withSubtle<T>(crypto: CryptoPort, run: (subtle: CircuitSubtle) => Promise<T>): Promise<T> {
  const result = crypto.withSubtle?.((subtle) => run(subtle as CircuitSubtle));
  return result ?? Promise.reject(new Error('this platform has no WebCrypto'));
}

export interface EphemeralKey {
  readonly point: Bytes;
  /** Returns the shared secret. Rejects if `point` is not on the curve. */
  agree(point: Bytes): Promise<Bytes>;
}

export function createEphemeralKey(crypto: CryptoPort): Promise<EphemeralKey> {
  return withSubtle(crypto, async (subtle) => {
    const { publicKey, privateKey } = await subtle.generateKey(ECDH, false, ['deriveBits']);
    return {
      point: new Uint8Array(await subtle.exportKey('raw', publicKey)),
      agree: (point) =>
        withSubtle(crypto, async () => {
          const other = await subtle.importKey('raw', point, ECDH, false, []);
          const algorithm = { name: 'ECDH', public: other };
          return new Uint8Array(await subtle.deriveBits(algorithm, privateKey, 256));
        }),
    };
  });
}

/**
 * [CIR-3] Encrypts or decrypts one direction of one lane. The nonce is the piece's number, so a piece does not decrypt
 * if it was changed, repeated or reordered, or follows a lost piece. Calls may overlap.
 */
export class LaneCipher {
  readonly #crypto: CryptoPort;
  #nextSecret: Bytes;
  #key: Promise<object> | undefined;
  #count = 0;

  constructor(crypto: CryptoPort, secret: Bytes) {
    this.#crypto = crypto;
    this.#nextSecret = secret;
  }

  async encrypt(flags: number, plain: Bytes): Promise<Bytes> {
    return concatBytes(Uint8Array.of(flags), await this.#run('encrypt', flags, plain));
  }

  /** Rejects a piece that the other end has not encrypted for this position in the lane. */
  open(piece: Bytes): Promise<Bytes> {
    return this.#run('decrypt', piece[0] ?? 0, piece.subarray(1));
  }

  #run(use: 'encrypt' | 'decrypt', flags: number, given: Bytes): Promise<Bytes> {
    // The data is copied, because the caller reuses its buffer and WebCrypto reads it only after the key is imported.
    const data = given.slice();
    if (this.#key === undefined || (flags & PIECE_FLAGS.nextKey) !== 0) {
      const [raw, next] = keyAndNextSecret(this.#nextSecret);
      this.#key = withSubtle(this.#crypto, (it) =>
        it.importKey('raw', raw, 'AES-GCM', false, [use]),
      );
      this.#nextSecret = next;
      this.#count = 0;
    }
    const key = this.#key;
    const iv = pieceNonce(this.#count++);
    const gcm: Gcm = { name: 'AES-GCM', iv, additionalData: Uint8Array.of(flags) };
    return withSubtle(
      this.#crypto,
      async (it) => new Uint8Array(await it[use](gcm, await key, data)),
    );
  }
}
