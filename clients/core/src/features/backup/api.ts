// A sealed copy of a pool on the servers, from which history and files come back after any time.

import { failuresOf } from '../../base/result.ts';
import { type Acted, forPrograms, inPool } from '../../engine/feature.ts';
import { flag } from '../../engine/input.ts';
import type { Id } from '../../view/entries.ts';

export interface PoolBackup {
  /** An owner has turned it on. */
  readonly isOn: boolean;
  /**
   * - `paused`: it gets nothing new, because an owner has turned the mailbox off.
   * - `absent`: these servers keep no backups any more.
   * - `down`: it does not answer.
   * - `full`: it has refused messages for lack of room; `filesFull`: only files.
   * - `emptied`: it has lost what it had, which this device is uploading again.
   * - `faulty`: it has returned something that does not open, or has not returned what it lists.
   */
  readonly trouble?: 'paused' | 'absent' | 'down' | 'full' | 'filesFull' | 'emptied' | 'faulty';
  /** Records are being fetched from it. */
  readonly isFetching?: true;
  /** This device is uploading history or files that it lacks. */
  readonly isSaving?: true;
  /** It has something that this device cannot open until another member's device has come by. */
  readonly waitsForKey?: true;
  /** The entries whose files it lists completely. Omitted if none is known, and while the pool sleeps. */
  readonly files?: readonly Id[];
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** Omitted until an owner has turned it on for the first time. */
    readonly backup?: PoolBackup;
    /** @internal While the backup is on: messages from before this time have left the mailbox, and so have their receipts. */
    readonly mailEndedMs?: number;
  }
}

const ERRORS = {
  BACKUP_ABSENT: {
    message: 'These servers keep no backups.',
    remedy: 'Ask whoever runs them to start or update the mailbox.',
  },
  BACKUP_DOWN: {
    message: 'The backup does not answer.',
    remedy: 'Try again later, or tell whoever runs the servers.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly backup: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const backup = {
  name: 'backup',
  errors: ERRORS,
  actions: {
    /** For owners, also in "My devices". On, it turns the mailbox on too. Off, the backup is erased after seven days. */
    setBackup: forPrograms([flag], inPool<(poolId: Id, isOn: boolean) => Acted>()),
    /** For owners. Brings back what was taken out of the backup in the last seven days, except messages that are deleted in the pool. */
    repairBackup: forPrograms([], inPool<(poolId: Id) => Acted>()),
  },
} as const;
