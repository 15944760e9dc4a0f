// Stores a Merkle tree over up to 4,096 hashes in one array, level by level from the leaves up. Unknown hashes are
// zero. The tree's structure is defined in protocol/src/files/merkle.ts.

import { type Bytes, nodeHash } from '@rockpool/protocol';

export const PAGE_LEAVES = 4096;
const HASH_BYTES = 32;

export class HashPage {
  readonly leaves: number;
  readonly nodes: Bytes;
  #changes = 0;
  #savedChanges = 0;

  /** `stored` has the nodes as an earlier run saved them. */
  constructor(leaves: number, stored?: Bytes) {
    let nodes = leaves;
    for (let width = leaves; width > 1; nodes += width) width = Math.ceil(width / 2);
    this.leaves = leaves;
    this.nodes =
      stored?.length === nodes * HASH_BYTES ? stored : new Uint8Array(nodes * HASH_BYTES);
  }

  /** Returns whether the page has unsaved changes. */
  get changed(): boolean {
    return this.#changes !== this.#savedChanges;
  }

  /** The page counts as saved only once the write is durable; until then it must not be read from the store again. */
  async save(write: (nodes: Bytes) => Promise<void>): Promise<void> {
    const changes = this.#changes;
    await write(this.nodes);
    this.#savedChanges = changes;
  }

  /** Returns the sibling hashes from a leaf up to this page's root, or undefined if any of them is unknown. */
  proof(leaf: number): readonly Bytes[] | undefined {
    const hashes = this.#siblings(leaf).map((at) => this.nodes.slice(at, at + HASH_BYTES));
    return hashes.every((hash) => hash.some((byte) => byte !== 0)) ? hashes : undefined;
  }

  /** Returns a copy of up to `count` leaves. */
  slice(from: number, count: number): Bytes {
    return this.nodes.slice(from * HASH_BYTES, Math.min(this.leaves, from + count) * HASH_BYTES);
  }

  /** Adds the verified siblings of a leaf, and the leaf if `hash` is given. Returns the siblings above this page. */
  addProof(leaf: number, proof: readonly Bytes[], hash?: Bytes): readonly Bytes[] {
    const siblings = this.#siblings(leaf);
    if (hash !== undefined) this.nodes.set(hash, leaf * HASH_BYTES);
    for (const [i, at] of siblings.entries()) {
      const sibling = proof[i];
      if (sibling !== undefined) this.nodes.set(sibling, at);
    }
    this.#changes += 1;
    return proof.slice(siblings.length);
  }

  /** Sets all leaves, which are concatenated in one array, and returns the root. */
  fill(leaves: Bytes): Bytes {
    this.nodes.set(leaves.subarray(0, this.leaves * HASH_BYTES));
    this.#changes += 1;
    let start = 0;
    for (let width = this.leaves; width > 1; width = Math.ceil(width / 2)) {
      const above = start + width;
      for (let i = 0; i < width; i += 2) {
        const left = this.#node(start + i);
        const hash = i + 1 < width ? nodeHash(left, this.#node(start + i + 1)) : left;
        this.nodes.set(hash, (above + i / 2) * HASH_BYTES);
      }
      start = above;
    }
    return this.#node(start).slice();
  }

  #node(index: number): Bytes {
    return this.nodes.subarray(index * HASH_BYTES, (index + 1) * HASH_BYTES);
  }

  /** Returns the array offsets of the siblings on the path from a leaf to the root. */
  #siblings(leaf: number): readonly number[] {
    const offsets: number[] = [];
    let start = 0;
    let at = leaf;
    for (let width = this.leaves; width > 1; width = Math.ceil(width / 2)) {
      if ((at ^ 1) < width) offsets.push((start + (at ^ 1)) * HASH_BYTES);
      start += width;
      at >>= 1;
    }
    return offsets;
  }
}
