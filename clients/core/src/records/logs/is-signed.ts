// [REC-2] Verifies the signature of a record.

import { type AnyHeader, recordSignInput, type SignedRecord } from '@rockpool/protocol';
import type { PoolLogDeps } from './pool-log-deps.ts';

export async function isSigned(
  { platform, signingPoint }: Pick<PoolLogDeps, 'platform' | 'signingPoint'>,
  { header, headerBytes, signature }: SignedRecord<AnyHeader>,
): Promise<boolean> {
  const point = signingPoint(header.device);
  if (point === undefined) return false;
  return platform.crypto.verifyP256(point, recordSignInput(headerBytes), signature);
}
