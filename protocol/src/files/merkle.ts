// Builds the Merkle tree of a file's blocks as in RFC 9162 section 2.1.1: there is no padding, and the left subtree's
// size is the largest power of two below the number of leaves. The tree is built level by level (a last node without a
// sibling moves up unchanged), which gives the same tree and every proof in logarithmic time. Only inner nodes are
// hashed here; the platform hashes the leaves, since blocks are large.

import { type Bytes, concatBytes, equalBytes } from '../encoding/bytes.ts';
import { sha256Bytes } from '../encoding/hash.ts';
import { BLOCK_BYTES } from '../limits.ts';

const LEAF = Uint8Array.of(0);
const NODE = Uint8Array.of(1);
const HASH_BYTES = 32;

/** The largest file has 2^22 blocks, so the longest proof has 22 hashes. */
export const PROOF_HASHES_MAX = 22;

export interface MerkleTree {
  /** The root of an empty file is the SHA-256 of the empty string. */
  readonly root: Bytes;
  /** Returns the sibling hashes from leaf `index` up to the root (RFC 9162 section 2.1.3.1). */
  proof(index: number): readonly Bytes[];
}

export function blockCount(size: number): number {
  return Math.ceil(size / BLOCK_BYTES);
}

/** Returns the length in bytes of block `index` in a file of `size` bytes. */
export function blockLength(size: number, index: number): number {
  return Math.min(BLOCK_BYTES, size - index * BLOCK_BYTES);
}

/** Returns the bytes whose SHA-256 is the block's leaf hash. */
export function leafInput(block: Bytes): Bytes {
  return concatBytes(LEAF, block);
}

export function nodeHash(left: Bytes, right: Bytes): Bytes {
  return sha256Bytes(concatBytes(NODE, left, right));
}

/** Callers should build the tree once per file: each proof then reads only one hash per level. */
export function merkleTree(leaves: readonly Bytes[]): MerkleTree {
  let top: Bytes = new Uint8Array(leaves.length * HASH_BYTES);
  for (const [i, leaf] of leaves.entries()) top.set(leaf.subarray(0, HASH_BYTES), i * HASH_BYTES);
  const levels = [top];
  while (top.length > HASH_BYTES) {
    top = levelAbove(top);
    levels.push(top);
  }
  return {
    root: leaves.length === 0 ? sha256Bytes(new Uint8Array(0)) : top,
    proof: (index) => {
      const hashes: Bytes[] = [];
      let at = index;
      for (const level of levels) {
        const sibling = hashAt(level, at ^ 1);
        if (sibling.length === HASH_BYTES) hashes.push(sibling);
        at >>= 1;
      }
      return hashes;
    },
  };
}

export function merkleRoot(leaves: readonly Bytes[]): Bytes {
  return merkleTree(leaves).root;
}

/**
 * Returns true if `leaf` is at `index` in a tree of `count` leaves with this root. Never throws. `hashOf` must give the
 * same results as `nodeHash`.
 */
export function verifyMerkleProof(
  leaf: Bytes,
  index: number,
  count: number,
  proof: readonly Bytes[],
  root: Bytes,
  hashOf: (left: Bytes, right: Bytes, level: number) => Bytes = nodeHash,
): boolean {
  if (!Number.isSafeInteger(index) || index < 0 || index >= count) return false;
  if (proof.length > PROOF_HASHES_MAX || leaf.length !== HASH_BYTES) return false;
  let hash = leaf;
  let at = index;
  let width = count;
  let used = 0;
  while (width > 1) {
    const hasSibling = at % 2 === 1 || at + 1 < width;
    if (hasSibling) {
      const sibling = proof[used++];
      if (sibling?.length !== HASH_BYTES) return false;
      hash = at % 2 === 1 ? hashOf(sibling, hash, used) : hashOf(hash, sibling, used);
    }
    at = Math.floor(at / 2);
    width = Math.ceil(width / 2);
  }
  return used === proof.length && equalBytes(hash, root);
}

function levelAbove(level: Bytes): Bytes {
  const count = level.length / HASH_BYTES;
  const above = new Uint8Array(Math.ceil(count / 2) * HASH_BYTES);
  for (let i = 0; i < count; i += 2) {
    const left = hashAt(level, i);
    const right = hashAt(level, i + 1);
    const hash = right.length === HASH_BYTES ? nodeHash(left, right) : left;
    above.set(hash, (i / 2) * HASH_BYTES);
  }
  return above;
}

/** Returns an empty array if `index` is past the end of the level. */
function hashAt(level: Bytes, index: number): Bytes {
  return level.slice(index * HASH_BYTES, (index + 1) * HASH_BYTES);
}
