// A hook that keeps pools loaded while a component uses them.

import { type Id, KEPT_AWAKE_MS } from '@rockpool/client-core';
import { useEffect } from 'react';
import { useServices, useView } from './services.ts';

/** Keeps these pools from sleeping while a component needs their entries. */
export function useAwake(...poolIds: readonly (Id | undefined)[]): void {
  const { rockpool } = useServices();
  const ids = [...new Set(poolIds)].filter(Boolean).join();
  // Pools that are asleep are woken immediately, because an engine that has moved to another tab does not know about
  // the earlier `keepAwake` calls.
  const asleep = useView().pools.filter((it) => it.isAsleep && poolIds.includes(it.id));
  const asleepIds = asleep.map(({ id }) => id).join();
  useEffect(() => {
    for (const id of asleepIds.split(',').filter(Boolean)) rockpool.keepAwake(id);
  }, [rockpool, asleepIds]);
  useEffect(() => {
    if (ids === '') return;
    const keep = () => {
      for (const id of ids.split(',')) rockpool.keepAwake(id);
    };
    keep();
    const timer = setInterval(keep, KEPT_AWAKE_MS / 3);
    return () => clearInterval(timer);
  }, [rockpool, ids]);
}
