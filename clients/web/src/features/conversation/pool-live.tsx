// What a conversation offers of everything that is live in its pool.

import type { PoolView } from '@rockpool/client-core';
import { BroadcastBars, useBroadcastChoice } from '../broadcast/broadcast-bars.tsx';
import { LiveMenu } from '../live/live-menu.tsx';

export function PoolLiveMenu({ pool }: { readonly pool: PoolView }) {
  return <LiveMenu choices={[useBroadcastChoice(pool)]} />;
}

export function PoolLiveBars({ pool }: { readonly pool: PoolView }) {
  return <BroadcastBars pool={pool} />;
}
