// Finds what another device asks for.

import { closeSync } from 'node:fs';
import type { Bytes } from '@rockpool/protocol';
import { FOLDER_PART } from '@rockpool/protocol/live';
import { blockCountOf, readBlock } from './blocks.ts';
import type { FolderParts } from './folder-parts.ts';
import { reasonOf } from './problem.ts';

/**
 * [FOLD-10] Content is named by its hash, and read only from a file that is still the one that was hashed. The result is
 * valid until the next block is read.
 */
export function readPart(parts: FolderParts, hash: string, part: number): Bytes | undefined {
  const { ledger, tree } = parts;
  if (part === FOLDER_PART.batch) return ledger.batch(hash);
  const block = part - FOLDER_PART.firstBlock;
  for (const path of ledger.pathsOf(hash)) {
    const held = ledger.held(path);
    if (held === undefined || held.isUnshared || block >= blockCountOf(held.size)) continue;
    if (part === FOLDER_PART.hashes) return Buffer.from(held.hashes ?? '', 'hex');
    try {
      using files = new DisposableStack();
      return readBlock(files.adopt(tree.open(path, held.stamp), closeSync), held.size, block);
    } catch (error) {
      reasonOf(error);
      parts.suspect(path);
    }
  }
  return undefined;
}
