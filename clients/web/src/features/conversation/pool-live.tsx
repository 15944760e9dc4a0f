// What a conversation offers of everything that is live in its pool.

import type { PoolView } from '@rockpool/client-core';
import { HandHelping } from 'lucide-react';
import { openDialog } from '../../place/use-place.ts';
import { useView } from '../../services.ts';
import { BoardBar, boardChoice } from '../board/board-dialog.tsx';
import {
  BroadcastBars,
  OwnBroadcastBar,
  useBroadcastChoice,
} from '../broadcast/broadcast-bars.tsx';
import { CallBar, useCallChoice } from '../call/call-bar.tsx';
import { LiveMenu } from '../live/live-menu.tsx';
import { t as nearbyTexts } from '../nearby/texts.ts';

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
