import { merkleTree, sha256Bytes } from '@rockpool/protocol';
import t from 'tap';
import { proofVerifier } from '../../src/blocks/files/proof-verifier.ts';

const leaves = Array.from({ length: 11 }, (_, at) => sha256Bytes(Uint8Array.of(at)));
const tree = merkleTree(leaves);

t.test('a proof with one changed hash is refused, also right after the valid one', async (t) => {
  const verify = proofVerifier(tree.root, leaves.length);
  for (const [block, leaf] of leaves.entries()) {
    const proof = tree.proof(block);
    const results = [leaf, ...proof].map((hash) => {
      const isValid = verify(leaf, block, proof);
      hash.reverse();
      const isChangedValid = verify(leaf, block, proof);
      hash.reverse();
      return isValid && !isChangedValid;
    });
    t.ok(results.every(Boolean), `block ${block}`);
  }
});
