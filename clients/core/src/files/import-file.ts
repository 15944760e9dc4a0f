// Hashes a file block by block with constant memory. Unless the platform can read it in place, the same pass copies it into
// this device's store, from which it is served after a restart.

import { BLOCK_BYTES, type Bytes, blockCount, sha256Bytes } from '@rockpool/protocol';
import { freeBuffer } from '../free-buffer.ts';
import { HASH_PARALLEL_BLOCKS } from '../limits.ts';
import type { Platform } from '../ports.ts';
import type { FileSource } from '../view.ts';
import { PAGE_LEAVES } from './hash-page.ts';
import { HashTree } from './hash-tree.ts';
import { type FileStores, SharedFile } from './shared-file.ts';

const CHUNK_BYTES = BLOCK_BYTES * HASH_PARALLEL_BLOCKS;
const HASH_BYTES = 32;

export interface ImportTarget {
  readonly blob: string;
  readonly stores: FileStores;
  /** This many first blocks can be read from the blob. `leaves` are those of the new ones. */
  readonly onStored: ((blocks: number, leaves: Bytes) => void) | undefined;
}

/** If the import fails, all its data is deleted. */
export async function importFile(
  platform: Platform,
  source: FileSource,
  target: ImportTarget,
): Promise<SharedFile> {
  const { blob, stores } = target;
  const hashes = new HashTree(stores.pages, blob, blockCount(source.size));
  try {
    const mayLink = source.original !== undefined && source.size > 0;
    const isLinked = mayLink && (await platform.blobs.link?.(blob, source.original)) === true;
    const root = await copyAndHash(platform, source, { ...target, hashes, isLinked });
    const file = new SharedFile(root, source.size, blob, stores);
    file.use.isLinked = isLinked && !source.isHandedOver;
    file.held.fill();
    return file;
  } catch (cause) {
    await hashes.remove(stores.writer).catch(() => {});
    await platform.blobs.remove(blob).catch(() => {});
    throw cause;
  }
}

/** Returns the root hash over all blocks. */
async function copyAndHash(
  platform: Platform,
  source: FileSource,
  target: ImportTarget & { readonly hashes: HashTree; readonly isLinked: boolean },
): Promise<Bytes> {
  const { blob, stores, onStored, hashes, isLinked } = target;
  const blocks = blockCount(source.size);
  if (blocks === 0) return sha256Bytes(new Uint8Array(0));
  const roots = new Uint8Array(Math.ceil(blocks / PAGE_LEAVES) * HASH_BYTES);
  const leaves = new Uint8Array(Math.min(blocks, PAGE_LEAVES) * HASH_BYTES);
  const inputs: Bytes[] = [];
  // Read the next piece while the previous one is hashed and written.
  let pending: readonly Promise<void>[] = [];
  try {
    for (let offset = 0; offset < source.size; offset += CHUNK_BYTES) {
      const length = Math.min(CHUNK_BYTES, source.size - offset);
      const piece = await source.read(offset, length);
      if (piece.length !== length) throw new Error('the file changed while it was read');
      await Promise.all(pending);
      const block = offset / BLOCK_BYTES;
      const last = ((block - HASH_PARALLEL_BLOCKS) % PAGE_LEAVES) * HASH_BYTES;
      if (block > 0)
        onStored?.(block, leaves.slice(last, last + HASH_PARALLEL_BLOCKS * HASH_BYTES));
      pending = [
        ...(isLinked ? [] : [platform.blobs.write(blob, offset, piece)]),
        hashBlocks(platform, piece, inputs, leaves.subarray((block % PAGE_LEAVES) * HASH_BYTES)),
      ];
      // The blocks are copied for hashing by now.
      if (isLinked && length < source.size) freeBuffer(piece);
      // Awaited above or below. Until then, a failure must not count as an unhandled rejection.
      for (const work of pending) work.catch(() => {});
      const end = Math.ceil((offset + length) / BLOCK_BYTES);
      if (end % PAGE_LEAVES !== 0 && end !== blocks) continue;
      await Promise.all(pending);
      const page = Math.floor(block / PAGE_LEAVES);
      roots.set(await hashes.fillPage(page, leaves), page * HASH_BYTES);
      await hashes.save(stores.writer);
    }
  } finally {
    // A pending write would recreate the content after its deletion.
    await Promise.allSettled(pending);
  }
  return hashes.fillTop(roots);
}

/** `inputs` are buffers for a leaf's prefix, which is 0, and a block. They are used again for the next piece. */
async function hashBlocks(
  platform: Platform,
  piece: Bytes,
  inputs: Bytes[],
  leaves: Bytes,
): Promise<void> {
  const hashes: Promise<void>[] = [];
  for (let at = 0; at < piece.length; at += BLOCK_BYTES) {
    const block = piece.subarray(at, at + BLOCK_BYTES);
    const input = inputs[hashes.length] ?? new Uint8Array(1 + block.length);
    inputs[hashes.length] = input;
    input.set(block, 1);
    const hashed = platform.crypto.sha256(input.subarray(0, 1 + block.length)).then((leaf) => {
      leaves.set(leaf, (at / BLOCK_BYTES) * HASH_BYTES);
    });
    hashes.push(hashed);
  }
  await Promise.all(hashes);
}
