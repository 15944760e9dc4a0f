// Determines which pool the page shows, and keeps that pool in the URL.

import type { Id, Me, PoolView } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { pageStorage, storeIfPossible } from '../platform/adapters/borrowed-computer.ts';
import { OPEN_POOL } from '../platform/first-screen.ts';
import { isSecretLink, OWN_POOL } from '../platform/place/place.ts';
import { places, usePlace } from '../platform/place/use-place.ts';
import { useView } from '../platform/services.ts';
import { ONE_PANE } from '../ui/use-screen.ts';
import { poolTraits } from './traits.ts';

/**
 * Returns the pool named in the URL, or else the pool that was last open on this device, or else the first of `pools`.
 * Returns 'missing' if the URL names a pool that this page has never had.
 */
export function useOpenPool(pools: readonly PoolView[]): PoolView | 'missing' | undefined {
  const { ownPool } = useView();
  const { poolId } = usePlace();
  const [known] = useState(() => new Set<Id>());
  const [lastId, setLastId] = useState(() => pageStorage().getItem(OPEN_POOL));
  const find = (id: Id | null | undefined) =>
    id === OWN_POOL
      ? ownPool
      : [ownPool, ...pools].find(
          (pool) => pool?.id === id || (pool && poolTraits(pool).replaces?.includes(id ?? '')),
        );
  const named = poolId === undefined ? undefined : find(poolId);
  const isMissing = poolId !== undefined && named === undefined && !known.has(poolId);
  const open = isMissing ? undefined : (named ?? find(lastId) ?? pools[0]);
  const namedId = named?.id;

  useEffect(() => {
    if (namedId === undefined) return;
    known.add(namedId);
    setLastId(namedId);
    storeIfPossible(OPEN_POOL, namedId);
  }, [known, namedId]);
  useKeepInUrl(open?.id);
  return isMissing ? 'missing' : open;
}

/** Returns true if the person has had a pool before, and so needs no prompt to create their first pool. */
export function hasHadPool(me: Me | undefined): boolean {
  if (me === undefined || me.isReadingPools) return false;
  // The stored id of the last open pool counts too, because the engine soon forgets a pool that the person has left.
  return me.removedFrom !== undefined || !!pageStorage().getItem(OPEN_POOL);
}

/**
 * Puts the open pool into the URL. On a phone, also adds a history entry, so that Back leads to the list of pools
 * before it leaves the app.
 */
function useKeepInUrl(poolId: Id | undefined): void {
  const place = usePlace();
  const { arrival, me } = useView();
  // While a new device fetches its pools, none is put into the URL. The default is the pool with the newest message,
  // which is not known yet.
  const isSettled = arrival.kind === 'none' && (place.poolId !== undefined || !me?.firstSync);
  useEffect(() => {
    const isStale = place !== places.current() || isSecretLink(location.hash);
    if (poolId === undefined || place.pane === 'pools' || !isSettled || isStale) return;
    const isOther = place.poolId !== undefined && ![poolId, OWN_POOL].includes(place.poolId);
    const here = isOther ? { poolId } : { ...place, poolId };
    if (matchMedia(ONE_PANE).matches && places.isFirstEntry) {
      places.replace({ pane: 'pools' });
      places.goTo(here);
    } else if (place.poolId !== poolId) places.replace(here);
  }, [poolId, place, isSettled]);
}
