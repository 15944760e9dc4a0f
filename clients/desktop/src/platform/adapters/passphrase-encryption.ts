// Encrypts a secret with a passphrase: scrypt (RFC 7914) derives the key for AES-256-GCM. The cost of scrypt is stored
// with the secret, so that later releases can raise the cost. The accepted cost is limited, because a damaged file must
// not make scrypt use all memory.

import { createCipheriv, createDecipheriv, randomBytes, scrypt } from 'node:crypto';

export interface EncryptedSecret {
  readonly costLog2: number;
  readonly blockSize: number;
  readonly parallelization: number;
  readonly salt: Uint8Array;
  readonly nonce: Uint8Array;
  readonly sealed: Uint8Array;
}

/** With these parameters, scrypt needs 128 MiB and about half a second. OWASP recommended these parameters in 2024. */
const COST_LOG2 = 17;
const BLOCK_SIZE = 8;
const PARALLELIZATION = 1;
const COST_LOG2_MAX = 20;
const BLOCK_SIZE_MAX = 16;
const PARALLELIZATION_MAX = 4;

const PASSPHRASE_CHARACTERS_MIN = 12;
const PASSPHRASE_CHARACTERS_MAX = 256;

const SALT_BYTES = 16;
const NONCE_BYTES = 12;
const KEY_BYTES = 32;
const TAG_BYTES = 16;
const PURPOSE = 'rockpool/desktop/master-key/v1';

export interface ScryptCost {
  readonly costLog2: number;
}

export function hasValidLength(passphrase: string): boolean {
  const { length } = [...passphrase.slice(0, 2 * PASSPHRASE_CHARACTERS_MAX + 1)];
  return length >= PASSPHRASE_CHARACTERS_MIN && length <= PASSPHRASE_CHARACTERS_MAX;
}

export async function encryptSecret(
  passphrase: string,
  secret: Uint8Array,
  { costLog2 }: ScryptCost = { costLog2: COST_LOG2 },
): Promise<EncryptedSecret> {
  const salt = new Uint8Array(randomBytes(SALT_BYTES));
  const nonce = new Uint8Array(randomBytes(NONCE_BYTES));
  const cost = { costLog2, blockSize: BLOCK_SIZE, parallelization: PARALLELIZATION };
  const cipher = createCipheriv('aes-256-gcm', await deriveKey(passphrase, salt, cost), nonce);
  cipher.setAAD(Buffer.from(PURPOSE));
  const encrypted = Buffer.concat([cipher.update(secret), cipher.final(), cipher.getAuthTag()]);
  return { ...cost, salt, nonce, sealed: new Uint8Array(encrypted) };
}

/** Resolves to undefined if the passphrase is wrong. */
export async function decryptSecret(
  passphrase: string,
  secret: EncryptedSecret,
): Promise<Uint8Array | undefined> {
  const key = await deriveKey(passphrase, secret.salt, secret);
  const decipher = createDecipheriv('aes-256-gcm', key, secret.nonce);
  decipher.setAAD(Buffer.from(PURPOSE));
  decipher.setAuthTag(secret.sealed.subarray(-TAG_BYTES));
  try {
    const plain = [decipher.update(secret.sealed.subarray(0, -TAG_BYTES)), decipher.final()];
    return new Uint8Array(Buffer.concat(plain));
  } catch {
    return undefined;
  }
}

/** Returns true if the scrypt cost and all lengths are within the accepted limits. */
export function isWithinLimits(secret: EncryptedSecret): boolean {
  return (
    isBetween(secret.costLog2, 1, COST_LOG2_MAX) &&
    isBetween(secret.blockSize, 1, BLOCK_SIZE_MAX) &&
    isBetween(secret.parallelization, 1, PARALLELIZATION_MAX) &&
    secret.salt.length === SALT_BYTES &&
    secret.nonce.length === NONCE_BYTES &&
    secret.sealed.length === KEY_BYTES + TAG_BYTES
  );
}

function isBetween(value: number, min: number, max: number): boolean {
  return Number.isInteger(value) && value >= min && value <= max;
}

type Cost = Pick<EncryptedSecret, 'costLog2' | 'blockSize' | 'parallelization'>;

function deriveKey(passphrase: string, salt: Uint8Array, cost: Cost): Promise<Buffer> {
  const { costLog2, blockSize: r, parallelization: p } = cost;
  const options = { N: 2 ** costLog2, r, p, maxmem: 128 * (2 ** costLog2 + p + 2) * r };
  // Keyboards may encode the same letters in different Unicode forms.
  const password = passphrase.normalize('NFKC');
  return new Promise((resolve, reject) => {
    scrypt(password, salt, KEY_BYTES, options, (error, key) => {
      if (error === null) resolve(key);
      else reject(error);
    });
  });
}
