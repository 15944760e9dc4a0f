// The randomness and the signatures that the fakes use themselves.

import { createTestPasskey, verifyChecks } from '@rockpool/protocol/testing';
import { type FakeCrypto, seededFakeCrypto } from './seeded-crypto.ts';
import { hasCheapCryptography, newDice, randomBytes } from './test-seed.ts';

export type { FakeCrypto };

const bytes = (length: number) => new Uint8Array(randomBytes(length));

export const REAL_CRYPTO: FakeCrypto = { bytes, verifyChecks, createPasskey: createTestPasskey };

export function fakeCrypto(): FakeCrypto {
  return hasCheapCryptography() ? { ...seededFakeCrypto(newDice()), bytes } : REAL_CRYPTO;
}
