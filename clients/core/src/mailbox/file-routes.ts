// [BOX-24] Declares how the code for the backup and for the mailbox coordinate, so that a file is uploaded only once:
// to the backup if possible, and otherwise to the mailbox. Only the mailbox can wake devices, so for a file in the
// backup it gets a "pointer": a small item that tells recipients to look in the backup.

import { type Range, rangesWithout } from '@rockpool/protocol/mailbox';
import type { Id } from '../view/entries.ts';
import type { OfferedFile } from './offers.ts';

/**
 * - `stored`: the backup lists the whole file.
 * - `due`: this device or the file's author is uploading the file to the backup.
 * - `unknown`: the backup has not been read yet.
 * - `absent`: the backup lacks the file and will not get it now.
 */
export type BackupState = 'stored' | 'due' | 'unknown' | 'absent';

export interface BackupRoute {
  /** This is true if the pool has no backup, or the servers keep no backups. */
  readonly isOff: boolean;
  stateOf(offer: OfferedFile): BackupState;
  /** Returns the blocks of the file that the backup lists. */
  blocksOf(offer: OfferedFile): readonly Range[];
  /** Returns whether the file should go to the mailbox at once, because the backup may not be read in time. */
  isTooSlowFor(offer: OfferedFile): boolean;
  /** [BOX-25] This is true if this device cannot download from the backup, and waiting for others would not help. */
  readonly isUnreadable: boolean;
  /** This is called when somebody is waiting for a file whose state is `due`. */
  uploadSoon(): void;
  /** This is called when the mailbox has a new pointer to a file that this device lacks. */
  onPointer(): void;
}

export interface MailRoute {
  /** Returns whether the blocks of the entry's file are being uploaded to the mailbox. */
  isUploading(entryId: Id): boolean;
  /**
   * This is called when the answers of the `BackupRoute` may have changed. `hasUploaded` means that the backup has just
   * received blocks.
   */
  onBackupChanged(hasUploaded: boolean): void;
}

/** Returns the position of a file's pointer: right after its last block, so it expires and is dropped like a block. */
export function pointerOf({ file }: OfferedFile): Range {
  return [file.blocks, file.blocks + 1];
}

export function blocksIn(ranges: readonly Range[]): number {
  return ranges.reduce((sum, [from, to]) => sum + to - from, 0);
}

export function covers(listed: readonly Range[], range: Range): boolean {
  return rangesWithout(range, listed).length === 0;
}
