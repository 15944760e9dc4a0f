// Defines what a download needs from the content that it fetches.

import type { Bytes } from '@rockpool/protocol';
import type { Bitfield } from './bitfield.ts';

/** A target is a whole file, a prefetch, or the few sample blocks with which a peer proves that it has a file. */
export interface DownloadTarget {
  /** Block requests name the target by this id. */
  readonly root: Bytes;
  readonly size: number;
  readonly blocks: number;
  readonly stored: Bitfield;
  verifyLeaf(block: number, leaf: Bytes, proof: readonly Bytes[]): Promise<boolean>;
  write(block: number, data: Bytes): Promise<void>;
}
