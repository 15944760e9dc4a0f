// [FILE-5] When a second pool offers a file that this device already has, the device fetches only a few sample blocks.
// They prove that somebody in that pool has the content, not just its root hash. Only then does this device reveal to
// that pool that it has the file.

import { sha256Bytes, utf8 } from '@rockpool/protocol';
import { SAMPLE_BLOCKS } from '../limits.ts';
import { Bitfield } from './bitfield.ts';
import type { DownloadTarget } from './download-target.ts';
import type { SharedFile } from './shared-file.ts';

/** Picks the blocks from the blob's secret name, so a peer can neither predict them nor get others by retrying. */
export function sampleBlocks({ blob, blocks }: SharedFile): readonly number[] {
  const secret = new DataView(sha256Bytes(utf8(blob)).slice().buffer);
  const sample = Array.from({ length: SAMPLE_BLOCKS }, (_, i) => secret.getUint32(i * 4) % blocks);
  return [...new Set(sample)];
}

export function sampleOf(file: SharedFile): DownloadTarget {
  const { root, size, blocks } = file;
  const sample = sampleBlocks(file);
  const stored = new Bitfield(blocks);
  for (let block = 0; block < blocks; block++) if (!sample.includes(block)) stored.set(block);
  return {
    root,
    size,
    blocks,
    stored,
    verifyLeaf: (block, leaf, proof) => file.verifyLeaf(block, leaf, proof),
    write: async () => {},
  };
}
