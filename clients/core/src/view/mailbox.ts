// What a user interface shows of the mailbox and the backup.

import type { Id } from './entries.ts';

/**
 * - `down`: it does not answer, or these servers have none any more.
 * - `full`: it has refused something for lack of room.
 * - `emptied`: it has lost what this device left there, which is being uploaded again.
 * - `faulty`: it has returned something that does not open, or has not returned what it lists.
 */
export type MailboxError = 'down' | 'full' | 'emptied' | 'faulty';

/** The servers' mailbox. */
export interface MailboxOffer {
  /** Larger files stay direct. */
  readonly fileBytesMax: number;
  readonly usedPercent: number;
  /** It also keeps backups of pools. */
  readonly hasBackup?: true;
  /** It did not answer the last request. */
  readonly isDown?: true;
}

/** `uploading`: with the bytes so far. `left`: all of it is there, or in the backup. `tooLarge` and `noRoom`: it stays direct. */
export type MailboxFile =
  | { readonly state: 'uploading'; readonly bytes: number }
  | { readonly state: 'left' | 'tooLarge' | 'noRoom' };

export interface PoolMailbox {
  /** An owner has turned it on. */
  readonly isOn: boolean;
  /** Something waits there that this device cannot open until another member's device has come by. */
  readonly waitsForKey?: true;
  /** It is being read for the first time since the start, or records are being fetched from it. */
  readonly isFetching?: true;
  /** It does not show that this device has all that the person has written. */
  readonly mayLackOwn?: true;
  readonly error?: MailboxError;
  /** For `isLeft`: by log of this person, the ranges of records that are there. */
  readonly uploaded: Readonly<Record<string, readonly (readonly [from: number, to: number])[]>>;
  /** This person's files by the id of their entry, as far as the mailbox has to do with them. */
  readonly files: Readonly<Record<Id, MailboxFile>>;
  /** The entries whose files this device lacks, and that are there at least in part. Omitted if there are none. */
  readonly listed?: readonly Id[];
}

export interface PoolBackup {
  /** An owner has turned it on. */
  readonly isOn: boolean;
  /**
   * - `paused`: it gets nothing new, because an owner has turned the mailbox off.
   * - `absent`: these servers keep no backups any more.
   * - `down`: it does not answer.
   * - `full`: it has refused messages for lack of room; `filesFull`: only files.
   * - `atLimit`: it has refused either, because one pool can have no more, whatever room the servers have.
   * - `emptied`: it has lost what it had, which this device is uploading again.
   * - `faulty`: it has returned something that does not open, or has not returned what it lists.
   */
  readonly error?:
    | 'paused'
    | 'absent'
    | 'down'
    | 'full'
    | 'filesFull'
    | 'atLimit'
    | 'emptied'
    | 'faulty';
  /** This person's records that it has. Only in a pool without other members, for whom nothing is left in the mailbox. */
  readonly saved?: PoolMailbox['uploaded'];
  /** Records are being fetched from it. */
  readonly isFetching?: true;
  /** This device is uploading history or files that it lacks. */
  readonly isSaving?: true;
  /** It has something that this device cannot open until another member's device has come by. */
  readonly waitsForKey?: true;
  /** The entries whose files it lists completely. Omitted if none is known, and while the pool sleeps. */
  readonly files?: readonly Id[];
}
