// Random bytes for tests. A call to the system costs far more than the few bytes that a backoff needs, and a virtual day has
// thousands of those.

import { randomBytes } from 'node:crypto';

const POOL_BYTES = 16 * 1024;
let pool = new Uint8Array(0);

export function pooledRandomBytes(length: number): Uint8Array {
  if (pool.length < length) pool = new Uint8Array(randomBytes(Math.max(length, POOL_BYTES)));
  const bytes = pool.slice(0, length);
  pool = pool.subarray(length);
  return bytes;
}
