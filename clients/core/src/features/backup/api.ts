// Declares the actions of the pool backup: an encrypted copy of a pool on the servers, from which history and files can
// be restored after any length of time.

import { failuresOf } from '../../base/result.ts';
import { type AsyncActionResult, forPrograms, inPool } from '../../engine/feature.ts';
import { flag } from '../../engine/input.ts';
import type { Id } from '../../view/entries.ts';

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
    /**
     * Lets an owner switch the backup on or off, also in the pool "My devices". Switching it on also switches on the
     * mailbox. After it is switched off, the backup is erased in seven days.
     */
    setBackup: forPrograms([flag], inPool<(poolId: Id, isOn: boolean) => AsyncActionResult>()),
    /**
     * Lets an owner restore what was removed from the backup in the last seven days, except messages that are deleted
     * in the pool.
     */
    repairBackup: forPrograms([], inPool<(poolId: Id) => AsyncActionResult>()),
  },
} as const;
