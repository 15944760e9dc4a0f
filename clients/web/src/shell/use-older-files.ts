// Loads a pool's older file entries when a dialog needs them. A pool with many files keeps the older entries only in
// the store until then.

import type { PoolView } from '@rockpool/client-core';
import { useEffect } from 'react';
import { useServices } from '../platform/services.ts';

export function useOlderFiles({ id, hasOlderFiles }: PoolView, isNeeded = true): void {
  const { rockpool } = useServices();
  useEffect(() => {
    // The result can be ignored, because the pool itself shows an error if its store fails.
    if (hasOlderFiles && isNeeded) void rockpool.readOlderFiles(id);
  }, [rockpool, id, hasOlderFiles, isNeeded]);
}
