// Implements the engine's crypto port with Node's WebCrypto, plus synchronous SHA-256 where that is faster.

import { createHash, hash, webcrypto } from 'node:crypto';
import { type CryptoPort, createWebCrypto } from '@rockpool/client-core';

export type Subtle = Parameters<typeof createWebCrypto>[0];

/** This is Node's WebCrypto, cast to the type that the engine expects. */
export const subtle = webcrypto.subtle as unknown as Subtle;

const LEAF_PREFIX = Uint8Array.of(0);
/**
 * At most this many bytes are hashed synchronously. `fast` applies to a processor with SHA-256 instructions, and `slow`
 * to a processor without them.
 */
const SYNC_HASH_BYTES_MAX = { fast: 1024 * 1024, slow: 64 * 1024 };
/**
 * A processor with SHA-256 instructions hashes well over 1,000 MB a second, and a processor without them about 500 MB
 * at most.
 */
const FAST_BYTES_PER_MS = 800_000;
const SPEED_SAMPLES = 5;

/**
 * A fast processor hashes a file's block on this thread, because sending the block to another thread takes longer. A
 * slow processor would spend half of this thread's time on hashing, so hashing then runs on other threads.
 */
export function nodeCrypto(speed = hashingSpeed()): CryptoPort {
  const crypto = createWebCrypto(subtle);
  return {
    ...crypto,
    ...(speed === 'fast' && { leafHash }),
    async sha256(data) {
      if (data.length > SYNC_HASH_BYTES_MAX[speed]) return crypto.sha256(data);
      return new Uint8Array(hash('sha256', data, 'buffer'));
    },
  };
}

function leafHash(block: Uint8Array): Uint8Array {
  return createHash('sha256').update(LEAF_PREFIX).update(block).digest();
}

function hashingSpeed(): keyof typeof SYNC_HASH_BYTES_MAX {
  const sample = new Uint8Array(SYNC_HASH_BYTES_MAX.slow);
  for (let samples = 0; samples < SPEED_SAMPLES; samples++) {
    const startMs = performance.now();
    hash('sha256', sample);
    if (performance.now() - startMs < sample.length / FAST_BYTES_PER_MS) return 'fast';
  }
  return 'slow';
}
