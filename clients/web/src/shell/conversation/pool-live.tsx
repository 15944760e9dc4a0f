// What a conversation offers of everything that is live in its pool.

import type { PoolView } from '@rockpool/client-core';
import { HandHelping } from 'lucide-react';
import { BoardBar, boardChoice } from '../../features/board/board-dialog.tsx';
import {
  BroadcastBars,
  OwnBroadcastBar,
  useBroadcastChoice,
} from '../../features/broadcasts/broadcast-bars.tsx';
import { CallBar, useCallChoice } from '../../features/calls/call-bar.tsx';
import { t as nearbyTexts } from '../../features/hand-over/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { LiveMenu } from '../live/live-menu.tsx';

export function PoolLiveMenu({ pool }: { readonly pool: PoolView }) {
  const nearby = useView().ownPool && {
    text: nearbyTexts('title'),
    icon: <HandHelping aria-hidden="true" />,
    choose: () => openDialog('nearby'),
  };
  return (
    <LiveMenu choices={[useCallChoice(pool), useBroadcastChoice(pool), boardChoice(), nearby]} />
  );
}

export function PoolLiveBars({ pool }: { readonly pool: PoolView }) {
  return (
    <>
      <CallBar pool={pool} />
      <OwnBroadcastBar pool={pool} />
      <BroadcastBars pool={pool} />
      <BoardBar pool={pool} />
    </>
  );
}
