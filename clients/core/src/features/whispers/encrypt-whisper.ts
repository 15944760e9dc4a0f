// Encrypts a whisper with its own key, and encrypts that key to each device of the author and the recipient.

import { type Bytes, concatBytes, type SecondBodies } from '@rockpool/protocol';
import {
  decodeWhisperContent,
  decodeWrappedKeyContent,
  encodeWhisperContent,
  WHISPER_KEY_BYTES,
  WHISPER_SLOT_BYTES,
  WHISPER_SLOTS,
  type WhisperContent,
  type WrappedKeyContent,
} from '@rockpool/protocol/conversation';
import type { CryptoPort, Platform } from '../../base/ports.ts';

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

type Whisper = SecondBodies['whisper'];

/** A fixed nonce is safe, because each key encrypts only one message. */
const NONCE = new Uint8Array(12);

export interface Encryption {
  readonly context: Bytes;
  /** Maps a slot number to the ECDH key of a device that may read the whisper. */
  readonly readers: ReadonlyMap<number, Bytes>;
  /** Unused slots are encrypted to this key, which can be any valid ECDH key. */
  readonly filler: Bytes;
}

/**
 * [CON-6] A whisper has a fixed number of slots, each with its key encrypted for one device. An unused slot gets an
 * encrypted dummy key. Plain random bytes would stand out, because a real slot begins with a curve point.
 */
export async function encryptWhisper(
  { crypto, random }: Pick<Platform, 'crypto' | 'random'>,
  content: WhisperContent | WrappedKeyContent,
  { context, readers, filler }: Encryption,
): Promise<Whisper> {
  const key = random.bytes(WHISPER_KEY_BYTES);
  const slots = Array.from({ length: WHISPER_SLOTS }, (_, slot) => {
    const fill = () => crypto.encrypt(filler, random.bytes(WHISPER_KEY_BYTES), context);
    const reader = readers.get(slot);
    // A member may have published an invalid key, whose slot is then filled like an unused slot.
    return reader === undefined ? fill() : crypto.encrypt(reader, key, context).catch(fill);
  });
  const encrypted = await aesGcm(
    crypto,
    'encrypt',
    { key, context },
    encodeWhisperContent(content),
  );
  return { v: 1, slots: concatBytes(...(await Promise.all(slots))), sealed: encrypted };
}

export function slotOf({ slots }: Whisper, slot: number): Bytes {
  return slots.subarray(slot * WHISPER_SLOT_BYTES, (slot + 1) * WHISPER_SLOT_BYTES);
}

/** Returns undefined if the key is wrong or the content is malformed, and 'newer' if a newer version wrote the whisper. */
export async function openWhisper(
  crypto: CryptoPort,
  { sealed: encrypted }: Whisper,
  secret: { readonly key: Bytes; readonly context: Bytes },
): Promise<WhisperContent | 'newer' | undefined> {
  // A rejection only means that the key is wrong.
  const padded = await aesGcm(crypto, 'decrypt', secret, encrypted).catch(() => undefined);
  const content = padded && decodeWhisperContent(padded);
  return content?.ok ? content.value : content?.isNewer && 'newer';
}

/** Returns undefined if the key is wrong or this version cannot read the content. */
export async function unwrapKeys(
  crypto: CryptoPort,
  { sealed: encrypted }: Whisper,
  secret: { readonly key: Bytes; readonly context: Bytes },
): Promise<WrappedKeyContent | undefined> {
  // A rejection only means that the key is wrong.
  const padded = await aesGcm(crypto, 'decrypt', secret, encrypted).catch(() => undefined);
  const content = padded && decodeWrappedKeyContent(padded);
  return content?.ok ? content.value : undefined;
}

function aesGcm(
  crypto: CryptoPort,
  direction: 'encrypt' | 'decrypt',
  { key, context }: { readonly key: Bytes; readonly context: Bytes },
  data: Bytes,
): Promise<Bytes> {
  const run = async (subtle: Subtle) => {
    const aes = await subtle.importKey('raw', key, 'AES-GCM', false, [direction]);
    const algorithm = { name: 'AES-GCM', iv: NONCE, additionalData: context };
    return new Uint8Array(await subtle[direction](algorithm, aes, data));
  };
  return (
    crypto.withSubtle?.((subtle) => run(subtle as Subtle)) ??
    Promise.reject(new Error('this platform has no AES'))
  );
}
