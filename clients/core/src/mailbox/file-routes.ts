// [BOX-24] A file is uploaded once: to the backup if that takes it, and otherwise to the mailbox. These are the questions that
// the two ask of each other. For a file in the backup the mailbox gets only a pointer, because only the mailbox wakes devices.

import { type Range, rangesWithout } from '@rockpool/protocol/mailbox';
import type { Id } from '../view/entries.ts';
import type { OfferedFile } from './offers.ts';

/**
 * - `stored`: the backup lists all of the file.
 * - `due`: this device, or the file's author, is uploading it there.
 * - `unknown`: the backup has not been read yet.
 * - `absent`: it lacks the file, and will not get it now.
 */
export type BackupState = 'stored' | 'due' | 'unknown' | 'absent';

export interface BackupRoute {
  /** The pool has no backup, or the servers keep none. */
  readonly isOff: boolean;
  stateOf(offer: OfferedFile): BackupState;
  /** The blocks of the file that the backup lists. */
  blocksOf(offer: OfferedFile): readonly Range[];
  /** Whether waiting for an `unknown` state would put the file's delivery at risk. */
  isTooSlowFor(offer: OfferedFile): boolean;
  /** [BOX-25] This device cannot download from the backup, and no other member's visit would change that. */
  readonly isUnreadable: boolean;
  /** Somebody waits for a file that is `due`. */
  uploadSoon(): void;
  /** The mailbox has a new pointer to a file that this device lacks. */
  onPointer(): void;
}

export interface MailRoute {
  /** Whether the blocks of this entry's file are going to the mailbox. */
  isUploading(entryId: Id): boolean;
  /** The answers of the `BackupRoute` may have changed. `hasUploaded`: the backup has just taken blocks. */
  onBackupChanged(hasUploaded: boolean): void;
}

/** The pointer is the item after the file's last block, so it ends and is dropped like a block. */
export function pointerOf({ file }: OfferedFile): Range {
  return [file.blocks, file.blocks + 1];
}

export function blocksIn(ranges: readonly Range[]): number {
  return ranges.reduce((sum, [from, to]) => sum + to - from, 0);
}

export function covers(listed: readonly Range[], range: Range): boolean {
  return rangesWithout(range, listed).length === 0;
}
