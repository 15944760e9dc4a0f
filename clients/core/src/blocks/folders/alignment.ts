// A folder is sent as a tar archive, and this module chooses the files that are padded to start at a block boundary.
// The blocks after such a boundary stay the same when earlier files change, so a receiver can reuse them from an older
// version of the folder. Each aligned file costs half a block of padding on average. Do not change the selection: a
// folder that is read in place is packed again after each start, and must give the bytes that were offered.

import type { Bytes } from '@rockpool/protocol';
import { FOLDER_ALIGNED_BYTES } from '../limits.ts';
import type { FolderEntry, ManifestEntry } from './manifest.ts';
import { RECORD_BYTES } from './tar.ts';

/**
 * A small file is not aligned within this distance of the previous aligned file. The gap bounds the padding, and evens
 * out the distances.
 */
const GAP_BYTES_MIN = FOLDER_ALIGNED_BYTES / 4;

/**
 * A large file is always aligned, so its blocks equal those of the same file outside a folder. A small file is chosen
 * by its path, with a chance in proportion to its size, so that two versions of a folder mostly choose the same files.
 */
export function withAlignment<T extends FolderEntry>(entries: readonly T[]): (T & ManifestEntry)[] {
  let gap = 0;
  return entries.map((entry) => {
    const bytes = RECORD_BYTES + entry.size;
    const chance = gap < GAP_BYTES_MIN ? 0 : bytes / (FOLDER_ALIGNED_BYTES - GAP_BYTES_MIN);
    const isAligned = entry.size >= FOLDER_ALIGNED_BYTES || fractionOf(entry.path) < chance;
    gap = (isAligned ? 0 : gap) + bytes;
    return { ...entry, isAligned };
  });
}

/**
 * Hashes a path to a number from 0 to 1. FNV-1a is followed by MurmurHash3's finaliser, because paths often differ only
 * in their last bytes.
 */
function fractionOf(path: Bytes): number {
  let hash = 0x811c9dc5;
  for (const byte of path) hash = Math.imul(hash ^ byte, 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return ((hash ^ (hash >>> 16)) >>> 0) / 2 ** 32;
}
