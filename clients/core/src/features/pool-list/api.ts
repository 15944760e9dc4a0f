// Declares the action that pins or archives a pool in a person's list. docs/using/pools.md describes the feature for
// users.

import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

type ListPlace = 'pinned' | 'archived';

declare module '../../view/pool.ts' {
  interface PoolView {
    /** Says whether the person has pinned or archived the pool in their list. No other member learns of that choice. */
    readonly listPlace?: ListPlace;
  }
}

export const poolList = {
  name: 'pool-list',
  actions: {
    /** Pins or archives a pool on all devices of the person, or undoes that. */
    setListPlace: inPool<(poolId: Id, place: ListPlace | 'usual') => AsyncActionResult>({
      isLocal: true,
      isNotForOwnPool: true,
    }),
  },
} as const;
