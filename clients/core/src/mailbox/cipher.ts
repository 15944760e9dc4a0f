// [BOX-10] Encrypts and decrypts items and labels with one mailbox key.

import { type Bytes, concatBytes, encodeCbor, utf8 } from '@rockpool/protocol';
import { type BackupItem, type MailboxItem, taggedMac } from '@rockpool/protocol/mailbox';
import type { Platform } from '../base/ports.ts';
import { decoded, type Label, labelSchema, SHORT_ID_BYTES } from './forms.ts';

/** Declares the part of SubtleCrypto that this file needs. */
interface Subtle {
  importKey(
    format: 'raw',
    data: Bytes,
    algorithm: string,
    extractable: boolean,
    usages: string[],
  ): Promise<object>;
  encrypt(algorithm: object, key: object, data: Bytes): Promise<ArrayBuffer>;
  decrypt(algorithm: object, key: object, data: Bytes): Promise<ArrayBuffer>;
}

/** Identifies an item's position. An item decrypts only at its own position, so the mailbox cannot move it. */
export type Place = Pick<MailboxItem | BackupItem, 'kind' | 'name' | 'from' | 'to'>;

const NONCE_BYTES = 12;
const LENGTH_BYTES = 4;
const PADDED_BYTES_MIN = 512;
const NO_BYTES = new Uint8Array(0);

/** Implements Padmé padding (Nikitin et al., PETS 2019), which adds at most 12 % and leaks about log log n bits of the length. */
export function paddedLength(length: number): number {
  if (length <= PADDED_BYTES_MIN) return PADDED_BYTES_MIN;
  const exponent = Math.floor(Math.log2(length));
  const step = 2 ** (exponent - Math.floor(Math.log2(exponent)) - 1);
  return Math.ceil(length / step) * step;
}

export class Cipher {
  readonly #platform: Pick<Platform, 'crypto' | 'random'>;
  readonly #id: Bytes;
  readonly #secret: Bytes;
  readonly #aesKeys = new Map<'label' | 'item', Promise<object>>();

  constructor(platform: Pick<Platform, 'crypto' | 'random'>, id: Bytes, secret: Bytes) {
    this.#platform = platform;
    this.#id = id;
    this.#secret = secret;
  }

  /**
   * [BOX-16] Returns the cipher for the items of a whispered file, which depends on both the mailbox key and the
   * whisper's key.
   */
  withWhisper(whisperKey: Bytes): Cipher {
    return new Cipher(this.#platform, this.#id, this.#derive('whisper', whisperKey));
  }

  /** Pass false for `isPadded` when encrypting a full block of a file, because all those have the same length. */
  async encrypt(place: Place, parts: readonly Bytes[], isPadded = true): Promise<Bytes> {
    const length = parts.reduce((sum, part) => sum + part.length, LENGTH_BYTES);
    const plain = new Uint8Array(isPadded ? paddedLength(length) : length);
    new DataView(plain.buffer).setUint32(0, length);
    let offset = LENGTH_BYTES;
    for (const part of parts) {
      plain.set(part, offset);
      offset += part.length;
    }
    return this.#encrypt('item', this.#platform.random.bytes(NONCE_BYTES), contextOf(place), plain);
  }

  /** Returns undefined unless the item was encrypted with this key for the given position. */
  async open(place: Place, encrypted: Bytes): Promise<Bytes | undefined> {
    const plain = await this.#decrypt('item', contextOf(place), encrypted);
    if (plain === undefined || plain.length < LENGTH_BYTES) return undefined;
    return plain.subarray(LENGTH_BYTES, new DataView(plain.buffer).getUint32(0));
  }

  /**
   * Encrypts a label into a stream's name. The nonce is derived from the label (a synthetic IV, as in RFC 5297), so the
   * same label always gives the same name.
   */
  async nameOf(label: Label): Promise<Bytes> {
    const plain = encodeCbor(label);
    const nonce = this.#derive('nonce', plain).subarray(0, NONCE_BYTES);
    return concatBytes(this.#id, await this.#encrypt('label', nonce, NO_BYTES, plain));
  }

  async labelOf(name: Bytes): Promise<Label | undefined> {
    return decoded(
      await this.#decrypt('label', NO_BYTES, name.subarray(SHORT_ID_BYTES)),
      labelSchema,
    );
  }

  #derive(purpose: 'label' | 'item' | 'nonce' | 'whisper', input: Bytes = NO_BYTES): Bytes {
    return taggedMac('mailbox', this.#secret, this.#id, utf8(`${purpose}\0`), input);
  }

  async #encrypt(purpose: 'label' | 'item', iv: Bytes, context: Bytes, plain: Bytes) {
    return concatBytes(iv, await this.#aes('encrypt', purpose, [iv, context], plain));
  }

  #decrypt(purpose: 'label' | 'item', context: Bytes, encrypted: Bytes) {
    const [iv, data] = [encrypted.subarray(0, NONCE_BYTES), encrypted.subarray(NONCE_BYTES)];
    // Decrypting fails for any changed byte. The caller tells the person that the mailbox is faulty.
    return this.#aes('decrypt', purpose, [iv, context], data).catch(() => undefined);
  }

  #aes(
    direction: 'encrypt' | 'decrypt',
    purpose: 'label' | 'item',
    [iv, additionalData]: readonly [Bytes, Bytes],
    data: Bytes,
  ): Promise<Bytes> {
    const run = async (subtle: Subtle) => {
      const key =
        this.#aesKeys.get(purpose) ??
        subtle.importKey('raw', this.#derive(purpose), 'AES-GCM', false, ['encrypt', 'decrypt']);
      this.#aesKeys.set(purpose, key);
      const algorithm = { name: 'AES-GCM', iv, additionalData };
      return new Uint8Array(await subtle[direction](algorithm, await key, data));
    };
    return (
      this.#platform.crypto.withSubtle?.((subtle) => run(subtle as Subtle)) ??
      Promise.reject(new Error('this platform has no AES'))
    );
  }
}

function contextOf({ kind, name, from, to }: Place): Bytes {
  return encodeCbor([kind, name, from, to]);
}
