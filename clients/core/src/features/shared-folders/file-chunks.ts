// [FOLD-7] Defines how a file of a shared folder is divided into chunks.

import { type Bytes, fromHex } from '@rockpool/protocol';

export const HASH_BYTES = 32;
const BLOCK_BYTES_MIN = 256 * 1024;
const BLOCK_BYTES_MAX = 16 * 2 ** 20;
const BLOCKS_AIM = 8_192;

export function blockBytesOf(size: number): number {
  let bytes = BLOCK_BYTES_MIN;
  while (bytes < BLOCK_BYTES_MAX && bytes * BLOCKS_AIM < size) bytes *= 2;
  return bytes;
}

/** An empty file has one empty block. */
export function blockCountOf(size: number): number {
  return Math.max(1, Math.ceil(size / blockBytesOf(size)));
}

export function lengthOf(size: number, block: number): number {
  return Math.min(blockBytesOf(size), size - block * blockBytesOf(size));
}

export function hashAt(hashes: string, block: number): string {
  return hashes.slice(block * 2 * HASH_BYTES, (block + 1) * 2 * HASH_BYTES);
}

/** Decodes an id or a hash that is known to be valid hex. */
export function bytesOf(hex: string): Bytes {
  return fromHex(hex) ?? new Uint8Array(0);
}
