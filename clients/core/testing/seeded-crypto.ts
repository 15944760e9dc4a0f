// Keys, signatures and passkeys that a seed decides. Every promise resolves without a thread, so their order is fixed too.
// Sealed bytes stay readable, which lets the checks find a whisper in the store of a device that cannot open it.

import { createECDH } from 'node:crypto';
import {
  type Bytes,
  concatBytes,
  ENCRYPTION_KEY_BYTES,
  equalBytes,
  parseCoseKey,
  type SignatureCheck,
} from '@rockpool/protocol';
import { createTestPasskey } from '@rockpool/protocol/testing';
import type { CryptoPort, DeviceKeyPort } from '../src/base/ports.ts';
import { createDeviceKeys, type KeyStore } from '../src/base/webcrypto/device-keys.ts';
import type { Subtle } from '../src/base/webcrypto/subtle.ts';
import { cheapCrypto, createPoint, encrypt, open, sign } from './mesh/cheap-crypto.ts';
import type { Dice } from './mesh/dice.ts';

/** The beginning of a COSE_Key for Ed25519, whose signatures have a fixed length. */
const COSE_START = Buffer.from('a4010103272006215820', 'hex');
/** What a passkey signs: the authenticator's data, and the hash of the client's. */
const ASSERTION_BYTES = 37 + 32;
const isTagged = (message: Bytes) => Buffer.from(message).includes('rockpool/');

export interface FakeCrypto {
  bytes(length: number): Bytes;
  verifyChecks(checks: readonly SignatureCheck[]): boolean;
  readonly createPasskey: typeof createTestPasskey;
}

export type StoredKeys = Map<string, { readonly sign: Bytes; readonly ecdh: Bytes }>;

/** Chains accept only keys that lie on the curve. */
function createKey(dice: Dice): Bytes {
  const pair = createECDH('prime256v1');
  pair.setPrivateKey(dice.bytes(31));
  return new Uint8Array(pair.getPublicKey());
}

function verify(key: Bytes, message: Bytes, signature: Bytes): boolean {
  return equalBytes(sign(key, message), signature);
}

/** A placeholder's signature is converted to DER, which refuses a half that is zero. */
function signAssertion(point: Bytes, message: Bytes): Bytes {
  return sign(point, message).fill(1, -1);
}

function verifyCose(key: Bytes, message: Bytes, signature: Bytes): boolean {
  const parsed = parseCoseKey(key);
  if (!parsed.ok || parsed.value.alg !== -7) return verify(key, message, signature);
  return equalBytes(signAssertion(parsed.value.point, message), signature);
}

export function seededFakeCrypto(dice: Dice): FakeCrypto {
  return {
    bytes: (length) => dice.bytes(length),
    verifyChecks: (checks) =>
      checks.every((it) =>
        it.kind === 'p256'
          ? verify(it.point, it.message, it.signature)
          : verifyCose(it.key, it.message, it.signature),
      ),
    createPasskey: (options) => {
      const key = concatBytes(COSE_START, dice.bytes(32));
      const signer = { id: dice.bytes(32), key, sign: (message: Bytes) => sign(key, message) };
      return createTestPasskey({ ...options, signer });
    },
  };
}

export function seededCryptoPort(dice: Dice): CryptoPort {
  return {
    ...cheapCrypto(dice),
    verifyCose: async (key, message, signature) => verifyCose(key, message, signature),
    encrypt: async (point, plain, info) =>
      concatBytes(createPoint(dice), encrypt(point, plain, info)),
    open: async ({ pub }, encrypted, info) =>
      open(pub, encrypted.subarray(ENCRYPTION_KEY_BYTES), info),
    createInviteKey: async () => ({ priv: dice.bytes(32), pub: createKey(dice) }),
    signWithInviteKey: async (_, pub, message) =>
      (message.length === ASSERTION_BYTES && !isTagged(message) ? signAssertion : sign)(
        pub,
        message,
      ),
  };
}

export function seededKeyPort(dice: Dice, stored: StoredKeys): DeviceKeyPort {
  const keysOf = (name: string) => {
    const keys = stored.get(name);
    if (keys === undefined) throw new Error(`the key store has no device keys named ${name}`);
    return keys;
  };
  return {
    create: async (name) => {
      stored.set(name, { sign: createKey(dice), ecdh: createKey(dice) });
      return keysOf(name);
    },
    load: async (name) => stored.get(name),
    remove: async (name) => void stored.delete(name),
    sign: async (name, message) => sign(keysOf(name).sign, message),
    open: async (name, encrypted, info) =>
      open(keysOf(name).ecdh, encrypted.subarray(ENCRYPTION_KEY_BYTES), info),
  };
}

/** Like `seededKeyPort`, but with the product's own use of a key store. Both halves of a pair are its point. */
export function seededDeviceKeys(dice: Dice, store: KeyStore): DeviceKeyPort {
  const subtle = {
    generateKey: async () => {
      const point = createKey(dice);
      return { publicKey: point, privateKey: point };
    },
    exportKey: async (_: string, point: Bytes) => point,
    sign: async (_: object, point: Bytes, message: Bytes) => sign(point, message),
  };
  const keys = createDeviceKeys(subtle as unknown as Subtle, store);
  return {
    ...keys,
    async open(name, encrypted, info) {
      const points = await keys.load(name);
      if (points === undefined) throw new Error(`the key store has no device keys named ${name}`);
      return open(points.ecdh, encrypted.subarray(ENCRYPTION_KEY_BYTES), info);
    },
  };
}
