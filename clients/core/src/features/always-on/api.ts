// Declares the actions for always-on devices, which keep pools for members who are offline. docs/using/always-on.md
// describes the feature for users.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { atOnce, inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The field is set if the person's always-on devices do not take part in this pool. */
    readonly isNotKept?: true;
  }
}

const ERRORS = {
  ANCHOR_ABSENT: {
    message: 'The always-on device of the server has not joined the pool.',
    remedy: 'The pool works without it. Ask whoever runs the server.',
  },
  DISK_LIMIT: {
    message: 'The file does not fit into the disk limit of this device.',
    remedy: 'Free some space, or start the agent with a higher --disk-limit.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly alwaysOn: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const alwaysOn = {
  name: 'always-on',
  errors: ERRORS,
  actions: {
    /** Sets whether the person's always-on devices take part in a pool. By default they do. */
    keepPool: inPool<(poolId: Id, isKept: boolean) => AsyncActionResult>({
      isNotForOwnPool: true,
      isLocal: true,
    }),
    /**
     * Resolves to whether the server operator's always-on device currently offers to join pools. Resolves to false if
     * that device is the person's own.
     */
    hasServerAnchor: atOnce<() => Promise<boolean>>({ otherwise: async () => false }),
    /**
     * Makes the server operator's always-on device a member, which lets it read everything in the pool. Resolves when
     * the device has joined. A failure is also shown as a notice.
     */
    addServerAnchor: inPool<(poolId: Id) => AsyncActionResult>({
      isNotForOwnPool: true,
      order: 'queued',
    }),
  },
} as const;
