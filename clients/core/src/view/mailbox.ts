// What a user interface shows of the mailbox and the backup.

import type { Id } from './entries.ts';

/**
 * - `down`: the mailbox does not answer, or these servers no longer have one.
 * - `full`: the mailbox has refused an upload for lack of space.
 * - `emptied`: the mailbox has lost this device's uploads, which are being repeated.
 * - `faulty`: the mailbox has returned an item that cannot be decrypted, or has not returned an item that it lists.
 */
export type MailboxError = 'down' | 'full' | 'emptied' | 'faulty';

/** The limits and the state of the mailbox that the servers offer. */
export interface MailboxOffer {
  /** Larger files are only transferred directly between devices. */
  readonly fileBytesMax: number;
  readonly usedPercent: number;
  /** True if the mailbox server also keeps pool backups. */
  readonly hasBackup?: true;
  /** True if the mailbox did not answer the last request. */
  readonly isDown?: true;
}

/**
 * The state of a file's upload. `uploading` comes with the bytes uploaded so far. `left` means that the whole file is
 * in the mailbox or the backup. With `tooLarge` and `noRoom`, the file is only transferred directly.
 */
export type MailboxFile =
  | { readonly state: 'uploading'; readonly bytes: number }
  | { readonly state: 'left' | 'tooLarge' | 'noRoom' };

export interface PoolMailbox {
  /** True if an owner has turned the mailbox on for this pool. */
  readonly isOn: boolean;
  /** True if the mailbox has mail that this device cannot decrypt until it has connected to another member's device. */
  readonly waitsForKey?: true;
  /** True while the mailbox is being read for the first time since the start, or records are being downloaded from it. */
  readonly isFetching?: true;
  /** True if this device may lack some of the user's own messages, going by what the mailbox reports. */
  readonly mayLackOwn?: true;
  readonly error?: MailboxError;
  /** The ranges of records that are in the mailbox, for each of this person's logs. */
  readonly uploaded: Readonly<Record<string, readonly (readonly [from: number, to: number])[]>>;
  /** The upload state of each of this person's files that is meant for the mailbox or the backup, by entry id. */
  readonly files: Readonly<Record<Id, MailboxFile>>;
  /** The entries whose files this device lacks and the mailbox has at least in part. Omitted if there are none. */
  readonly listed?: readonly Id[];
}

export interface PoolBackup {
  /** True if an owner has turned the backup on for this pool. */
  readonly isOn: boolean;
  /**
   * - `paused`: nothing new is backed up, because an owner has turned the mailbox off.
   * - `absent`: these servers no longer keep backups.
   * - `down`: the server does not answer.
   * - `full`: the server has refused messages for lack of space; `filesFull`: it has refused only files.
   * - `atLimit`: the server has refused messages or files because the pool has reached its limit, however much space is
   * free.
   * - `emptied`: the server has lost the backup, which this device is uploading again.
   * - `faulty`: the server has returned an item that cannot be decrypted, or has not returned an item that it lists.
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
  /**
   * The ranges of this person's records that the backup has. Set only in a pool without other members, where nothing is
   * uploaded to the mailbox.
   */
  readonly saved?: PoolMailbox['uploaded'];
  /** True while records are being downloaded from the backup. */
  readonly isFetching?: true;
  /** True while this device is uploading history or files that the backup lacks. */
  readonly isSaving?: true;
  /** True if the backup has data that this device cannot decrypt until it has connected to another member's device. */
  readonly waitsForKey?: true;
  /** The entries whose files the backup lists as complete. Omitted if none is known, and while the pool is asleep. */
  readonly files?: readonly Id[];
}
