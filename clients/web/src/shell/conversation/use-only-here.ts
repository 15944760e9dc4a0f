import type { PoolView } from '@rockpool/client-core';
import { useEffect, useReducer } from 'react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { useView } from '../../platform/services.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { hasOnlyHere } from './only-here.ts';

/** A message grows old without a change of the view. */
const RECHECK_MS = 30_000;

/** `isLasting`: it has been so for longer than a delivery usually takes. An agent goes on when its window is closed. */
export function useOnlyHere(pools: readonly PoolView[]) {
  const nowMs = Date.now() - (useView().server.clockAheadMs ?? 0);
  const isOnlyHere = !isAgentWindow && pools.some((pool) => hasOnlyHere(pool, nowMs));
  const [, recheck] = useReducer((count: number) => count + 1, 0);
  useEffect(() => {
    if (!isOnlyHere) return;
    const timer = setInterval(recheck, RECHECK_MS);
    return () => clearInterval(timer);
  }, [isOnlyHere]);
  return { isOnlyHere, isLasting: useSettled(isOnlyHere, false) && isOnlyHere };
}
