// What a pool's conversation offers of broadcasts: to start one, and to listen to those that run.

import type { BroadcastView, PoolView } from '@rockpool/client-core';
import { RadioTower } from 'lucide-react';
import { isolated } from '../../platform/language/isolated.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import type { LiveChoice } from '../../shell/feature.ts';
import { LiveBar, nameOf } from '../../shell/live/live-frames.tsx';
import { mayWrite } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { useHeld } from '../../ui/held.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { listening, startListening } from './listening.ts';
import { sending } from './sending.ts';
import { t } from './texts.ts';

/** More would cover the conversation. Those with the most listeners are shown. */
const BARS_MAX = 3;

const isSource = (pool: PoolView) => pool.broadcasts?.some(({ isHere }) => isHere) === true;

export function broadcastChoice(pool: PoolView): LiveChoice | undefined {
  const isSending = sending.get() !== undefined || isSource(pool);
  if (isSending || !mayWrite(pool)) return undefined;
  const icon = <RadioTower aria-hidden="true" />;
  return { text: t('start'), icon, choose: () => openDialog('broadcast') };
}

export function broadcastInWords(
  pool: PoolView | undefined,
  { userId, title }: BroadcastView,
): string {
  const name = nameOf(pool, userId);
  return title === '' ? t('isLive', { name }) : t('isLiveWith', { name, title: isolated(title) });
}

/** No panel of this page shows such a broadcast. */
export function OwnBroadcastBar({ pool }: { readonly pool: PoolView }) {
  const isElsewhere = useHeld(sending)?.choice.poolId !== pool.id && isSource(pool);
  // That is also so for a moment while this page starts or ends one.
  if (!(useSettled(isElsewhere, false) && isElsewhere)) return null;
  return <LiveBar icon={<RadioTower aria-hidden="true" />} text={t('liveElsewhere')} />;
}

export function BroadcastBars({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const heard = useHeld(listening)?.broadcast.id;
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
        <Button look="primary" onClick={() => startListening(rockpool, pool.id, broadcast)}>
          {t(broadcast.video ? 'watch' : 'listen')}
        </Button>
      </LiveBar>
    ));
}
