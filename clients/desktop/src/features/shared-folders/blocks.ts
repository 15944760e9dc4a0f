// [FOLD-7] Reads and hashes the blocks of a file.

import { hash } from 'node:crypto';
import { read, readSync } from 'node:fs';
import { promisify } from 'node:util';
import { blockBytesOf, blockCountOf, lengthOf } from '@rockpool/client-core/folders';
import { HAS_ONLINE_FILES } from '@rockpool/system/abilities';
import { pace } from './pace.ts';
import { Problem } from './problem.ts';

export function sha256(data: Uint8Array): string {
  return hash('sha256', data, 'hex');
}

let scratch = Buffer.alloc(0);

/**
 * Returns a view of a shared buffer, which is valid until the next call. The view is shorter than the block if the file
 * has shrunk.
 */
export function readBlock(file: number, size: number, block: number): Buffer {
  const length = lengthOf(size, block);
  if (scratch.length < length) scratch = Buffer.allocUnsafeSlow(blockBytesOf(size));
  return scratch.subarray(0, readSync(file, scratch, 0, length, block * blockBytesOf(size)));
}

export interface Hashed {
  readonly data: string;
  /** The string has the concatenated hashes of the blocks, in hex. The field is omitted if the file has only one block. */
  readonly hashes?: string;
}

export async function hashFile(file: number, size: number, stop: AbortSignal): Promise<Hashed> {
  // The first read is asynchronous, because reading a file that OneDrive or iCloud keeps online waits for the download,
  // which must not block the agent.
  if (HAS_ONLINE_FILES) await promisify(read)(file, Buffer.alloc(1), 0, 1, 0);
  const all = [];
  for (let block = 0; block < blockCountOf(size); block++) {
    await pace(stop);
    all.push(hashBlock(file, size, block));
  }
  return hashedOf(all);
}

export function hashBlock(file: number, size: number, block: number): string {
  const content = readBlock(file, size, block);
  if (content.length < lengthOf(size, block)) throw new Problem('changing');
  return sha256(content);
}

/** Computes a file's hash from the hashes of all its blocks. */
export function hashedOf(all: readonly string[]): Hashed {
  const hashes = all.join('');
  return all.length === 1 ? { data: hashes } : { data: sha256(Buffer.from(hashes, 'hex')), hashes };
}
