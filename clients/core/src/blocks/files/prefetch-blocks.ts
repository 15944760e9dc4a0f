// The blocks that arrived before a file's root was known. They are the first blocks of the file, so the proof of the next
// block, together with their own hashes, gives a proof for each of them.

import { type Bytes, nodeHash } from '@rockpool/protocol';

export interface PrefetchBlocks {
  /** The content, which becomes that of the file. */
  readonly blob: string;
  /** The leaf hashes of the first blocks, in order. At least the file's last block is not among them. */
  readonly leaves: readonly Bytes[];
  /** Resolves when nothing of the draft is being written any more. */
  readonly written: Promise<unknown>;
}

/**
 * `leaf` and `proof` are those of the block after `leaves`, and are verified. Returns a function that gives the proof of an
 * earlier block. The earlier blocks form subtrees, one for each left sibling in `proof`. One wrong block makes the proofs of
 * its whole subtree invalid, and no others.
 */
export function prefetchProofs(
  leaves: readonly Bytes[],
  blocks: number,
  { leaf, proof }: { readonly leaf: Bytes; readonly proof: readonly Bytes[] },
): (block: number) => readonly Bytes[] {
  const given = [...proof];
  /** Each level has its hashes from the first to the sibling of the verified block's ancestor. */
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
