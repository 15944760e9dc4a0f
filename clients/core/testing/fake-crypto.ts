// The randomness and the signatures that the fakes use themselves. A simulation replaces them with ones that a seed decides.

import type { Bytes, SignatureCheck } from '@rockpool/protocol';
import { createTestPasskey, verifyChecks } from '@rockpool/protocol/testing';
import { pooledRandomBytes } from './pooled-random.ts';

export interface FakeCrypto {
  bytes(length: number): Bytes;
  verifyChecks(checks: readonly SignatureCheck[]): boolean;
  readonly createPasskey: typeof createTestPasskey;
}

export const REAL_CRYPTO: FakeCrypto = {
  bytes: pooledRandomBytes,
  verifyChecks,
  createPasskey: createTestPasskey,
};
