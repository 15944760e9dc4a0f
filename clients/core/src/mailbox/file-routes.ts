// [BOX-24] Declares what the backup and the mailbox ask each other, so that a file is uploaded only once: to the backup
// if the backup accepts it, and otherwise to the mailbox. For a file in the backup, the mailbox gets only a pointer,
// which is needed because only the mailbox wakes devices.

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
  /** Returns whether waiting for an `unknown` state to resolve would put the file's delivery at risk. */
  isTooSlowFor(offer: OfferedFile): boolean;
  /** [BOX-25] This is true if this device cannot download from the backup, and no other member's sync run would change that. */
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

/** The pointer is the item after the file's last block, so it expires and is dropped like a block. */
export function pointerOf({ file }: OfferedFile): Range {
  return [file.blocks, file.blocks + 1];
}

export function blocksIn(ranges: readonly Range[]): number {
  return ranges.reduce((sum, [from, to]) => sum + to - from, 0);
}

export function covers(listed: readonly Range[], range: Range): boolean {
  return rangesWithout(range, listed).length === 0;
}
