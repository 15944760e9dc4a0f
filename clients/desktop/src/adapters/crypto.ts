import { createHash, hash, webcrypto } from 'node:crypto';
import { type CryptoPort, createWebCrypto } from '@rockpool/client-core';

export type Subtle = Parameters<typeof createWebCrypto>[0];

/** Node's WebCrypto, with the type that the engine expects. */
export const subtle = webcrypto.subtle as unknown as Subtle;

const LEAF_PREFIX = Uint8Array.of(0);
const SYNC_HASH_BYTES_MAX = 1024 * 1024;

/** Hashes short data, such as a block of a file, on this thread: sending it to another one takes longer than hashing it. */
export function nodeCrypto(): CryptoPort {
  const crypto = createWebCrypto(subtle);
  return {
    ...crypto,
    leafHash: (block) => createHash('sha256').update(LEAF_PREFIX).update(block).digest(),
    async sha256(data) {
      if (data.length > SYNC_HASH_BYTES_MAX) return crypto.sha256(data);
      return new Uint8Array(hash('sha256', data, 'buffer'));
    },
  };
}
