// Devices that keep pools for members who are away. docs/using/always-on.md says how people see it.

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { atOnce, inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The person's always-on devices do not take part. */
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
    /** Whether the person's always-on devices take part in a pool. They do until this says otherwise. */
    keepPool: inPool<(poolId: Id, isKept: boolean) => Acted>({
      isNotForOwnPool: true,
      isLocal: true,
    }),
    /** Whether an always-on device of whoever runs the servers offers to join pools now. Not if it is the person's own. */
    hasServerAnchor: atOnce<() => Promise<boolean>>({ otherwise: async () => false }),
    /** Makes that device a member, which can read everything. Resolves when it has joined; a failure is also a notice. */
    addServerAnchor: inPool<(poolId: Id) => Acted>({ isNotForOwnPool: true, order: 'queued' }),
  },
} as const;
