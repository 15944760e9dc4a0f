// [FILE-5] A file that is here already is not fetched again when another pool offers it. A few blocks are, because they show
// that the pool has the file and not only its root. From then on this device can say there that it has it.

import { sha256Bytes, utf8 } from '@rockpool/protocol';
import { SAMPLE_BLOCKS } from '../limits.ts';
import { Bitfield } from './bitfield.ts';
import type { DownloadTarget } from './download-target.ts';
import type { SharedFile } from './shared-file.ts';

/** The blocks follow from the secret name of the blob, so a device that lacks one of them gains nothing by trying again. */
export function sampleOf(file: SharedFile): DownloadTarget {
  const { root, size, blocks } = file;
  const secret = new DataView(sha256Bytes(utf8(file.blob)).slice().buffer);
  const sample = Array.from({ length: SAMPLE_BLOCKS }, (_, i) => secret.getUint32(i * 4) % blocks);
  const held = new Bitfield(blocks);
  for (let block = 0; block < blocks; block++) if (!sample.includes(block)) held.set(block);
  return {
    root,
    size,
    blocks,
    held,
    verifyLeaf: (block, leaf, proof) => file.verifyLeaf(block, leaf, proof),
    write: async () => {},
  };
}
