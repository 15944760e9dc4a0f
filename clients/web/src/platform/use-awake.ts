import { type Id, KEPT_AWAKE_MS } from '@rockpool/client-core';
import { useEffect } from 'react';
import { useServices } from './services.ts';

/** Keeps these pools from sleeping while a component needs their entries. */
export function useAwake(...poolIds: readonly (Id | undefined)[]): void {
  const { rockpool, runsEngine } = useServices();
  const ids = [...new Set(poolIds)].filter(Boolean).join();
  // biome-ignore lint/correctness/useExhaustiveDependencies: an engine that this tab takes over must be told again.
  useEffect(() => {
    if (ids === '') return;
    const keep = () => {
      for (const id of ids.split(',')) rockpool.keepAwake(id);
    };
    keep();
    const timer = setInterval(keep, KEPT_AWAKE_MS / 6);
    return () => clearInterval(timer);
  }, [rockpool, runsEngine, ids]);
}
