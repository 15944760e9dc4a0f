// Reads the batch, hash list or block that another device has requested.

import { closeSync } from 'node:fs';
import { blockCountOf, hashAt } from '@rockpool/client-core/folders';
import type { Bytes } from '@rockpool/protocol';
import { FOLDER_CHUNK } from '@rockpool/protocol/live';
import { binPathOf } from './bin.ts';
import { readBlock, sha256 } from './blocks.ts';
import type { FolderContext } from './folder-context.ts';
import { reasonOf } from './problem.ts';
import type { Tree } from './tree.ts';

interface Copy {
  readonly path: string;
  readonly size: number;
  readonly hashes?: string | undefined;
  /** Without a stamp the file may have changed, so each block is checked against its hash. */
  readonly stamp?: string;
}

/** [FOLD-10] Content is requested by its hash. The returned bytes are valid until the next block is read. */
export function readChunk(context: FolderContext, hash: string, chunk: number): Bytes | undefined {
  if (chunk === FOLDER_CHUNK.batch) return context.ledger.batches.get(hash);
  const block = chunk - FOLDER_CHUNK.firstBlock;
  for (const copy of copiesOf(context, hash)) {
    if (block >= blockCountOf(copy.size)) continue;
    if (chunk === FOLDER_CHUNK.hashes) return Buffer.from(copy.hashes ?? '', 'hex');
    const content = read(context.tree, copy, block);
    if (content === undefined) continue;
    if (copy.stamp !== undefined || sha256(content) === hashAt(copy.hashes ?? hash, block)) {
      return content;
    }
  }
  return undefined;
}

/** Yields the local copies of the content. The caller takes the next copy only if reading the previous one has failed. */
function* copiesOf({ ledger, bin, suspect }: FolderContext, hash: string): Generator<Copy> {
  for (const path of ledger.pathsOf(hash)) {
    const held = ledger.held(path);
    if (held === undefined || held.isUnshared) continue;
    const { size, hashes, stamp } = held;
    yield { path, size, hashes, stamp };
    suspect(path);
    // The changed file is tried again without its stamp, because a file that has only grown still has its earlier
    // blocks.
    yield { path, size, hashes };
  }
  const binned = bin.find(hash);
  if (binned !== undefined) yield { ...binned, path: binPathOf(binned) };
}

function read(tree: Tree, { path, size, stamp }: Copy, block: number): Bytes | undefined {
  try {
    using files = new DisposableStack();
    return readBlock(files.adopt(tree.open(path, stamp), closeSync), size, block);
  } catch (error) {
    reasonOf(error);
    return undefined;
  }
}
