// The feature for broadcasts, in which one member sends live audio or video to many.

import type { PoolView } from '@rockpool/client-core';
import { RadioTower } from 'lucide-react';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import { inPool } from '../../shell/dialogs.tsx';
import { atEnd, type Feature, type PoolProps } from '../../shell/feature.ts';
import { LiveBar } from '../../shell/live/live-frames.tsx';
import { mayWrite } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import type { Choice } from '../../ui/choice-menu.tsx';
import { useObservable } from '../../ui/observable.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { BroadcastDialog } from './broadcast-dialog.tsx';
import { BroadcastPanels } from './broadcast-panels.tsx';
import { broadcastInWords } from './broadcast-words.ts';
import { listening, startListening } from './listening.ts';
import { sending } from './sending.ts';
import { t } from './texts.ts';

export const broadcasts: Feature = {
  dialogs: { broadcast: inPool(BroadcastDialog) },
  panels: [BroadcastPanels],
  railLines: [(pool) => pool.broadcasts && t('inList')],
  addChoices: [atEnd(broadcastChoice)],
  poolBars: [OwnBroadcastBar, BroadcastBars],
};

/** More bars would cover the conversation, so only the broadcasts with the most listeners get one. */
const BARS_MAX = 3;

const isDeviceBroadcasting = (pool: PoolView) =>
  pool.broadcasts?.some(({ isHere }) => isHere) === true;

function broadcastChoice({ pool }: PoolProps): Choice | undefined {
  const isSending = sending.get() !== undefined || isDeviceBroadcasting(pool);
  if (isSending || !mayWrite(pool)) return undefined;
  return {
    text: t('start'),
    Icon: RadioTower,
    isRare: true,
    choose: () => openDialog('broadcast'),
  };
}

/** Says that another tab of this device is broadcasting, because only that tab shows the broadcast's panel. */
function OwnBroadcastBar({ pool }: { readonly pool: PoolView }) {
  const isElsewhere =
    useObservable(sending)?.choice.poolId !== pool.id && isDeviceBroadcasting(pool);
  // `isElsewhere` is also true for a moment while this page starts or ends a broadcast.
  if (!(useSettled(isElsewhere, false) && isElsewhere)) return null;
  return <LiveBar icon={<RadioTower aria-hidden="true" />} text={t('liveElsewhere')} />;
}

function BroadcastBars({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const heard = useObservable(listening)?.broadcast.id;
  const others = (pool.broadcasts ?? []).filter(({ id, isHere }) => !isHere && id !== heard);
  const shown = others.toSorted((a, b) => b.listeners - a.listeners).slice(0, BARS_MAX);
  return others
    .filter((broadcast) => shown.includes(broadcast))
    .map((broadcast) => (
      <LiveBar
        key={broadcast.id}
        icon={<RadioTower aria-hidden="true" />}
        text={
          <>
            {broadcastInWords(pool, broadcast)}
            {broadcast.isRecorded && ` · ${t('recorded')}`}
          </>
        }
      >
        <Button variant="primary" onClick={() => startListening(rockpool, pool.id, broadcast)}>
          {t(broadcast.video ? 'watch' : 'listen')}
        </Button>
      </LiveBar>
    ));
}
