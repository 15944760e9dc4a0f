// Cryptography that is fast, has no real randomness and waits for no thread. It notices a wrong key and changed bytes, but
// keeps no secret: whoever knows a public point could sign with it.

import { hash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { type Bytes, concatBytes, equalBytes } from '@rockpool/protocol';
import type { CryptoPort } from '../../src/base/ports.ts';
import type { Dice } from './dice.ts';

const TAG_BYTES = 16;

function checksum(length: number, ...parts: readonly Bytes[]): Bytes {
  const sum = parts.reduce((before, part) => (part.length > 0 ? crc32(part, before) : before), 0);
  const bytes = new Uint8Array(length);
  bytes.set([sum >>> 24, sum >>> 16, sum >>> 8, sum]);
  return bytes;
}

export function createPoint(dice: Dice): Bytes {
  return concatBytes(Uint8Array.of(4), dice.bytes(64));
}

export function sign(point: Bytes, message: Bytes): Bytes {
  return checksum(64, point, message);
}

export function encrypt(key: Bytes, plain: Bytes, info: Bytes): Bytes {
  return concatBytes(plain, checksum(TAG_BYTES, key, info, plain));
}

export function open(key: Bytes, encrypted: Bytes, info: Bytes): Bytes | undefined {
  const plain = encrypted.slice(0, -TAG_BYTES);
  const isValid = equalBytes(encrypted.subarray(-TAG_BYTES), checksum(TAG_BYTES, key, info, plain));
  return isValid ? plain : undefined;
}

function sha256(data: Bytes): Bytes {
  return new Uint8Array(hash('sha256', data, 'buffer'));
}

interface Key {
  readonly raw: Bytes;
}

interface Gcm {
  readonly iv: Bytes;
  readonly additionalData?: Bytes;
}

/** What circuits and pushes use of SubtleCrypto. Both halves of a key pair are its point. */
function cheapSubtle(dice: Dice) {
  return {
    generateKey: async () => {
      const key = { raw: createPoint(dice) };
      return { publicKey: key, privateKey: key };
    },
    exportKey: async (_: string, { raw }: Key) => raw.slice().buffer,
    importKey: async (_: string, raw: Bytes) => ({ raw: raw.slice() }),
    deriveBits: async (how: { public: Key } | { info: Bytes }, { raw }: Key, bits: number) =>
      'info' in how
        ? checksum(bits / 8, raw, how.info).buffer
        : raw.slice(1, 33).map((byte, at) => byte ^ (how.public.raw[at + 1] ?? 0)).buffer,
    encrypt: async ({ iv, additionalData = new Uint8Array(0) }: Gcm, { raw }: Key, plain: Bytes) =>
      encrypt(raw, plain, concatBytes(iv, additionalData)).buffer,
    decrypt: async (
      { iv, additionalData = new Uint8Array(0) }: Gcm,
      { raw }: Key,
      encrypted: Bytes,
    ) => {
      const plain = open(raw, encrypted, concatBytes(iv, additionalData));
      if (plain === undefined) throw new Error('the piece cannot be opened');
      return plain.buffer;
    },
  };
}

export function cheapCrypto(
  dice: Dice,
): Pick<CryptoPort, 'withSubtle' | 'sha256' | 'verifyP256' | 'encrypt'> {
  const subtle = cheapSubtle(dice);
  return {
    withSubtle: (run) => run(subtle),
    sha256: async (data) => sha256(data),
    verifyP256: async (point, message, signature) => equalBytes(sign(point, message), signature),
    encrypt: async (point, plain, info) => encrypt(point, plain, info),
  };
}
