// Determines which pool the page opens first, and provides the data from which that pool is drawn before the engine has
// loaded (docs/internals/sleeping-pools.md#the-first-screen).

import type { Id, PoolView } from '@rockpool/client-core';
import { pageStorage } from './adapters/borrowed-computer.ts';
import { logged } from './log.ts';
import { placeOf } from './place/place.ts';

/** The id of the pool that was open last is stored under this key. */
export const OPEN_POOL = 'rockpool-open-pool';

export function firstPoolId(): Id | undefined {
  return placeOf(location.hash).poolId ?? pageStorage().getItem(OPEN_POOL) ?? undefined;
}

let describe: ((pool: PoolView) => object | undefined) | undefined;

/**
 * Registers the function that makes the stored picture of a pool's screen. It is injected, because it belongs to the
 * panes, whose code loads after the engine has started.
 */
export function setScreenSource(source: typeof describe): void {
  describe = source;
}

export function screenOf(pool: PoolView): string | undefined {
  try {
    const screen = describe?.(pool);
    return screen && JSON.stringify(screen);
  } catch (cause) {
    return void logged('A screen was not stored.')(cause);
  }
}
