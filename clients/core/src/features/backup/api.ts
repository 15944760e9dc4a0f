// A sealed copy of a pool on the servers, from which history and files come back after any time.

import { failuresOf } from '../../base/result.ts';
import { type Acted, forPrograms, inPool } from '../../engine/feature.ts';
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
    /** For owners, also in "My devices". On, it turns the mailbox on too. Off, the backup is erased after seven days. */
    setBackup: forPrograms([flag], inPool<(poolId: Id, isOn: boolean) => Acted>()),
    /** For owners. Brings back what was taken out of the backup in the last seven days, except messages that are deleted in the pool. */
    repairBackup: forPrograms([], inPool<(poolId: Id) => Acted>()),
  },
} as const;
