// Reads block hashes in the format of the first release. There, a complete file has one row with all its Merkle leaves.
// For an incomplete file, each known tree node is stored with the range of leaves that it covers.

import type { Bytes } from '@rockpool/protocol';
import type { StorePort } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { Bitfield } from './bitfield.ts';
import { PAGE_LEAVES } from './hash-page.ts';
import type { HashTree } from './hash-tree.ts';

const HASH_BYTES = 32;
const NODE_BYTES = 8 + HASH_BYTES;
const PAGE_BYTES = PAGE_LEAVES * HASH_BYTES;

export interface FirstVersionFile {
  readonly store: StorePort;
  readonly id: string;
  readonly stored: Bitfield;
}

/**
 * Copies the hashes into the tree, and returns the keys of their old rows. The list is empty if the file has the
 * current format.
 */
export async function readFirstVersionHashes(
  { store, id, stored }: FirstVersionFile,
  into: HashTree,
): Promise<readonly string[]> {
  const leaves = stored.full ? await store.get(rowKeys.leaves(id)) : undefined;
  if (leaves?.length === stored.length * HASH_BYTES) {
    await fillTree(leaves, into);
    return [rowKeys.leaves(id)];
  }
  const parts = await store.list(rowKeys.treeParts(id));
  const nodes = new Map(parts.flatMap(([, part]) => decodeNodes(part)));
  for (let block = 0; parts.length > 0 && block < stored.length; block++) {
    const leaf = nodes.get(`${block}-${block + 1}`);
    const proof = siblingRanges(block, stored.length).flatMap((range) => nodes.get(range) ?? []);
    if (stored.has(block) && leaf !== undefined) await into.addProof(block, leaf, proof);
  }
  return parts.map(([key]) => key);
}

/** Each node is stored with its range of leaves and its hash. */
function decodeNodes(part: Bytes): readonly (readonly [range: string, hash: Bytes])[] {
  const view = new DataView(part.buffer, part.byteOffset, part.length);
  return Array.from({ length: Math.floor(part.length / NODE_BYTES) }, (_, i) => {
    const at = i * NODE_BYTES;
    const range = `${view.getUint32(at)}-${view.getUint32(at + 4)}`;
    return [range, part.slice(at + 8, at + NODE_BYTES)] as const;
  });
}

async function fillTree(leaves: Bytes, into: HashTree): Promise<void> {
  const roots = new Uint8Array(Math.ceil(leaves.length / PAGE_BYTES) * HASH_BYTES);
  for (let page = 0; page * PAGE_BYTES < leaves.length; page++) {
    const part = leaves.subarray(page * PAGE_BYTES, (page + 1) * PAGE_BYTES);
    roots.set(await into.fillPage(page, part), page * HASH_BYTES);
  }
  await into.fillTop(roots);
}

/** Returns the leaf ranges of the siblings on the path from a leaf to the root (RFC 9162 section 2.1.3.1). */
function siblingRanges(leaf: number, count: number): readonly string[] {
  const ranges: string[] = [];
  let from = 0;
  let to = count;
  while (to - from > 1) {
    let remaining = 1;
    while (remaining * 2 < to - from) remaining *= 2;
    const middle = from + remaining;
    ranges.unshift(leaf < middle ? `${middle}-${to}` : `${from}-${middle}`);
    if (leaf < middle) to = middle;
    else from = middle;
  }
  return ranges;
}
