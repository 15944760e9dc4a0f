import type { Bytes } from '@rockpool/protocol';
import type { Bitfield } from './bitfield.ts';

/** A file, a draft, or a sample of a file. */
export interface DownloadTarget {
  /** The id by which requests name the target. */
  readonly root: Bytes;
  readonly size: number;
  readonly blocks: number;
  readonly stored: Bitfield;
  verifyLeaf(block: number, leaf: Bytes, proof: readonly Bytes[]): Promise<boolean>;
  write(block: number, data: Bytes): Promise<void>;
}
