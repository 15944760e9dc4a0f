// Which pool is open, also after the page was reloaded, and whether a person can see it.

import type { Id, PoolView } from '@rockpool/client-core';
import { useCallback, useState, useSyncExternalStore } from 'react';

import { pageStorage } from '../adapters/borrowed-computer.ts';

export const OPEN_POOL = 'rockpool-open-pool';

/** The pool that was opened last on this device, or else the first of `pools`. */
export function useOpenPool(
  pools: readonly PoolView[],
  ownPool: PoolView | undefined,
): readonly [PoolView | undefined, (poolId: Id) => void] {
  const [openId, setOpenId] = useState(() => pageStorage().getItem(OPEN_POOL));
  const open = useCallback((poolId: Id) => {
    setOpenId(poolId);
    try {
      pageStorage().setItem(OPEN_POOL, poolId);
    } catch {
      // The disk is full, so another pool may be open after a reload.
    }
  }, []);
  return [[ownPool, ...pools].find((pool) => pool?.id === openId) ?? pools[0], open];
}

/** False while another tab or program covers the page. */
export function usePageVisible(): boolean {
  return useSyncExternalStore(
    (notify) => {
      document.addEventListener('visibilitychange', notify);
      return () => document.removeEventListener('visibilitychange', notify);
    },
    () => document.visibilityState === 'visible',
  );
}
