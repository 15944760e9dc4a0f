// A React hook that tells whether the person has recent messages that exist only on this device.

import type { PoolView } from '@rockpool/client-core';
import { useEffect, useReducer } from 'react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { useView } from '../../platform/services.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { hasUndeliveredMessages } from './only-here.ts';

/** A timer repeats the check, because a message can become too old for a warning without any change of the view. */
const RECHECK_MS = 30_000;

/**
 * `isLasting` is true once messages have been undelivered for longer than a delivery usually takes. Both results are
 * false in an agent's window, because the agent keeps running when the window is closed.
 */
export function useOnlyHere(pools: readonly PoolView[]) {
  const nowMs = Date.now() - (useView().server.clockAheadMs ?? 0);
  const isOnlyHere = !isAgentWindow && pools.some((pool) => hasUndeliveredMessages(pool, nowMs));
  const [, recheck] = useReducer((count: number) => count + 1, 0);
  useEffect(() => {
    if (!isOnlyHere) return;
    const timer = setInterval(recheck, RECHECK_MS);
    return () => clearInterval(timer);
  }, [isOnlyHere]);
  return { isOnlyHere, isLasting: useSettled(isOnlyHere, false) && isOnlyHere };
}
