// Hashes a file or a stream block by block with constant memory. Unless the platform can read the file in place, the
// same pass copies the content into this device's store, from which it is served after a restart.

import { BLOCK_BYTES, type Bytes, blockCount, concatBytes, sha256Bytes } from '@rockpool/protocol';
import { freeBuffer } from '../../base/free-buffer.ts';
import { logOf } from '../../base/log.ts';
import type { Platform } from '../../base/ports.ts';
import { HASH_PARALLEL_BLOCKS } from '../limits.ts';
import type { FileSource, StreamSource } from './file-source.ts';
import { PAGE_LEAVES } from './hash-page.ts';
import { HashTree } from './hash-tree.ts';
import { type FileStores, SharedFile } from './shared-file.ts';

const CHUNK_BYTES = BLOCK_BYTES * HASH_PARALLEL_BLOCKS;
const HASH_BYTES = 32;

export interface ImportTarget {
  readonly blob: string;
  readonly stores: FileStores;
  /**
   * Is called when the first `blocks` blocks have their full length and can be read from the blob. `leaves` has the
   * hashes of the new blocks.
   */
  readonly onStored: ((blocks: number, leaves: Bytes) => void) | undefined;
}

interface ImportState extends ImportTarget {
  isInPlace: boolean;
  /** Counts the bytes that have been read so far. */
  size: number;
}

/** If the import fails, everything that it has stored is deleted. */
export async function importFile(
  platform: Platform,
  source: FileSource | StreamSource,
  target: ImportTarget,
): Promise<SharedFile> {
  const { blob, stores } = target;
  const state: ImportState = { ...target, isInPlace: false, size: 0 };
  try {
    const original = source.size ? source.original : undefined;
    state.isInPlace =
      original !== undefined && (await platform.blobs.link?.(blob, original)) === true;
    const root = await copyAndHash(platform, source, state);
    const file = new SharedFile(root, state.size, blob, stores);
    file.use.isInPlace = state.isInPlace;
    file.stored.fill();
    return file;
  } catch (cause) {
    await treeOf(state)
      .remove(stores.writer)
      .catch(logOf(platform, 'files').warning('The hashes of a failed import were not deleted.'));
    await platform.blobs
      .remove(blob)
      .catch(
        logOf(platform, 'files').warning(
          'The content of a failed import is deleted only at the next start.',
        ),
      );
    throw cause;
  }
}

/**
 * Returns the tree of the blocks read so far. The tree's full pages are the same as in the whole file's tree, whatever
 * follows.
 */
function treeOf({ stores, blob, size }: ImportState): HashTree {
  return new HashTree(stores.pages, blob, blockCount(size));
}

/** Returns the root hash over all blocks. */
async function copyAndHash(
  platform: Platform,
  source: FileSource | StreamSource,
  state: ImportState,
): Promise<Bytes> {
  const { blob, stores, onStored, isInPlace } = state;
  const ownsPieces = isInPlace || (source.size !== undefined && source.returnsCopies);
  const pageLeaves = Math.min(blockCount(source.size ?? Number.POSITIVE_INFINITY), PAGE_LEAVES);
  const leaves = new Uint8Array(pageLeaves * HASH_BYTES);
  const roots: Bytes[] = [];
  const inputs: Bytes[] = [];
  // The next piece is read while the previous one is hashed and written.
  let pending: readonly Promise<void>[] = [];
  const endPage = async () => {
    await Promise.all(pending);
    const count = blockCount(state.size) - roots.length * PAGE_LEAVES;
    if (count === 0) return;
    roots.push(await treeOf(state).fillPage(roots.length, leaves.subarray(0, count * HASH_BYTES)));
    await treeOf(state).save(stores.writer);
  };
  try {
    for await (const piece of piecesOf(source)) {
      await Promise.all(pending);
      const offset = state.size;
      state.size += piece.length;
      const blocks = Math.floor(state.size / BLOCK_BYTES);
      const stored = isInPlace ? Promise.resolve() : platform.blobs.write(blob, offset, piece);
      const newLeaves = leaves.subarray(((offset / BLOCK_BYTES) % PAGE_LEAVES) * HASH_BYTES);
      const leafBytes = Math.floor(piece.length / BLOCK_BYTES) * HASH_BYTES;
      const work = [stored, hashBlocks(platform, piece, inputs, newLeaves)];
      const done = Promise.all(work).then(() => {
        if (ownsPieces && piece.length !== source.size) freeBuffer(piece);
        onStored?.(blocks, newLeaves.slice(0, leafBytes));
      });
      pending = [...work, done];
      // `done` is awaited later, through `pending`. Until then, a failure must not count as an unhandled rejection.
      done.catch(() => {});
      if (blockCount(state.size) % PAGE_LEAVES === 0) await endPage();
    }
    await endPage();
  } finally {
    // The writes are awaited, because a pending write would recreate the content after a failed import has deleted it.
    await Promise.allSettled(pending);
  }
  if (state.size === 0) return sha256Bytes(new Uint8Array(0));
  return treeOf(state).fillTop(concatBytes(...roots));
}

/** A stream is read one block at a time, so that the blocks of a slow stream can be sent early. */
async function* piecesOf(source: FileSource | StreamSource): AsyncGenerator<Bytes> {
  const { size } = source;
  for (let offset = 0; offset !== size; ) {
    const wanted = size === undefined ? BLOCK_BYTES : Math.min(CHUNK_BYTES, size - offset);
    const piece = await source.read(offset, wanted);
    const { length } = piece;
    if (size === undefined ? length > wanted : length !== wanted)
      throw new Error('the file changed while it was read');
    if (length > 0) yield piece;
    if (length < wanted) return;
    offset += length;
  }
}

/**
 * Writes the leaf hash of each block in `piece` to `leaves`. `inputs` are scratch buffers, reused between calls, that
 * each hold the leaf prefix byte 0 and one block.
 */
async function hashBlocks(
  platform: Platform,
  piece: Bytes,
  inputs: Bytes[],
  leaves: Bytes,
): Promise<void> {
  const hashes: Promise<void>[] = [];
  for (let at = 0; at < piece.length; at += BLOCK_BYTES) {
    const block = piece.subarray(at, at + BLOCK_BYTES);
    const leaf = platform.crypto.leafHash?.(block);
    if (leaf !== undefined) {
      leaves.set(leaf, (at / BLOCK_BYTES) * HASH_BYTES);
      continue;
    }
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
