// What a conversation offers of everything that is live in its pool.

import type { PoolView } from '@rockpool/client-core';
import { BoardBar, boardChoice } from '../board/board-dialog.tsx';
import { BroadcastBars, useBroadcastChoice } from '../broadcast/broadcast-bars.tsx';
import { CallBar, useCallChoice } from '../call/call-bar.tsx';
import { LiveMenu } from '../live/live-menu.tsx';

export function PoolLiveMenu({ pool }: { readonly pool: PoolView }) {
  return <LiveMenu choices={[useCallChoice(pool), useBroadcastChoice(pool), boardChoice()]} />;
}

export function PoolLiveBars({ pool }: { readonly pool: PoolView }) {
  return (
    <>
      <CallBar pool={pool} />
      <BroadcastBars pool={pool} />
      <BoardBar pool={pool} />
    </>
  );
}
