// Verifies the Merkle proofs of one file. The proofs of neighbouring blocks differ only near the leaf, so the last hash
// of each level is cached: blocks that come in order cost one inner hash each, instead of one hash per level.

import {
  type Bytes,
  concatBytes,
  equalBytes,
  nodeHash,
  verifyMerkleProof,
} from '@rockpool/protocol';

export type ProofVerifier = (leaf: Bytes, block: number, proof: readonly Bytes[]) => boolean;

export function proofVerifier(root: Bytes, blocks: number): ProofVerifier {
  const last: { readonly left: Bytes; readonly right: Bytes; readonly hash: Bytes }[] = [];
  const hashOf = (left: Bytes, right: Bytes, level: number) => {
    const known = last[level];
    if (known && equalBytes(known.left, left) && equalBytes(known.right, right)) return known.hash;
    const hash = nodeHash(left, right);
    // The hashes are copied, because the caller may reuse its buffers.
    last[level] = { left: concatBytes(left), right: concatBytes(right), hash };
    return hash;
  };
  return (leaf, block, proof) => verifyMerkleProof(leaf, block, blocks, proof, root, hashOf);
}
