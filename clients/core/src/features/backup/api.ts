// A sealed copy of a pool on the servers, from which history and files come back after any time.

import { type Acted, forPrograms, inPool } from '../../engine/feature.ts';
import { flag } from '../../engine/input.ts';
import type { Id } from '../../view/entries.ts';

export interface PoolBackup {
  /** An owner has turned it on. */
  readonly isOn: boolean;
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** Omitted until an owner has turned it on for the first time. */
    readonly backup?: PoolBackup;
  }
}

export const backup = {
  name: 'backup',
  actions: {
    /** For owners, also in "My devices". On, it turns the mailbox on too. Off, the backup is erased after seven days. */
    setBackup: forPrograms([flag], inPool<(poolId: Id, isOn: boolean) => Acted>()),
  },
} as const;
