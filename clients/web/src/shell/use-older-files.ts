// A pool with many files leaves the old ones in the store until a dialog needs them.

import type { PoolView } from '@rockpool/client-core';
import { useEffect } from 'react';
import { useServices } from '../platform/services.ts';

export function useOlderFiles({ id, hasOlderFiles }: PoolView, isNeeded = true): void {
  const { rockpool } = useServices();
  useEffect(() => {
    // The pool shows a failure of its store.
    if (hasOlderFiles && isNeeded) void rockpool.readOlderFiles(id);
  }, [rockpool, id, hasOlderFiles, isNeeded]);
}
