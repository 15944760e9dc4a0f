// Builds proofs for the blocks that arrived before a file's root was known. These are the first blocks of the file, so
// their own hashes and the proof of the next block give a proof for each of them.

import { type Bytes, nodeHash } from '@rockpool/protocol';

export interface PrefetchBlocks {
  /** This blob has the prefetched content, and becomes the file's blob. */
  readonly blob: string;
  /** Lists the leaf hashes of the first blocks, in order. The file's last block is never among them. */
  readonly leaves: readonly Bytes[];
  /** Resolves when no prefetched block is being written any more. */
  readonly written: Promise<unknown>;
}

/**
 * Returns a function that gives the Merkle proof of a prefetched block. `leaves` are the hashes of those blocks; `leaf`
 * and `proof` belong to the next block, and must be verified already. Each left sibling in `proof` covers one subtree
 * of prefetched blocks, so a corrupt block invalidates only the proofs within its subtree.
 */
export function prefetchProofs(
  leaves: readonly Bytes[],
  blocks: number,
  { leaf, proof }: { readonly leaf: Bytes; readonly proof: readonly Bytes[] },
): (block: number) => readonly Bytes[] {
  const given = [...proof];
  /** Each level lists its hashes from the first up to the sibling of the verified block's ancestor. */
  const levels: (readonly Bytes[])[] = [];
  let level = [...leaves, leaf];
  for (let width = blocks; width > 1; width = Math.ceil(width / 2)) {
    const siblingAt = (level.length - 1) ^ 1;
    const sibling = siblingAt < width ? given.shift() : undefined;
    if (sibling !== undefined) level[siblingAt] = sibling;
    levels.push(level);
    level = levelAbove(level);
  }
  return (block) => levels.flatMap((hashes, height) => hashes[(block >> height) ^ 1] ?? []);
}

function levelAbove(level: readonly Bytes[]): Bytes[] {
  return level.flatMap((left, at) => {
    if (at % 2 === 1) return [];
    const right = level[at + 1];
    return [right === undefined ? left : nodeHash(left, right)];
  });
}
