// Calls among the members of a pool.

import type { PoolView, Rockpool } from '@rockpool/client-core';
import { CALL_DEVICES_MAX } from '@rockpool/protocol/limits';
import { Phone } from 'lucide-react';
import { useServices } from '../../platform/services.ts';
import type { Feature, LiveChoice } from '../../shell/feature.ts';
import { LiveBar, nameOf } from '../../shell/live/live-frames.tsx';
import { mayWrite } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { useHeld } from '../../ui/held.ts';
import { listInWords } from '../../ui/words.ts';
import { CallPanel } from './call-panel.tsx';
import { calling, joinCall } from './calling.ts';
import { t } from './texts.ts';

export const calls: Feature = {
  panels: [CallPanel],
  liveChoices: [callChoice],
  poolBars: [CallBar],
};

function callChoice(pool: PoolView, rockpool: Rockpool): LiveChoice | undefined {
  const isIn = calling.get()?.poolId === pool.id;
  if (isIn || (pool.callers === undefined && !mayWrite(pool))) return undefined;
  const text = t(pool.callers ? 'joinCall' : 'start');
  return { text, icon: <Phone aria-hidden="true" />, choose: () => joinCall(rockpool, pool.id) };
}

function CallBar({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const isIn = useHeld(calling)?.poolId === pool.id;
  if (pool.callers === undefined || isIn) return null;
  const names = [...new Set(pool.callers.map(({ userId }) => nameOf(pool, userId)))];
  return (
    <LiveBar
      icon={<Phone aria-hidden="true" />}
      text={t('running', { names: listInWords(names), count: names.length })}
    >
      {pool.callers.length >= CALL_DEVICES_MAX ? (
        <span className="small">{t('isFull')}</span>
      ) : (
        <Button look="primary" onClick={() => joinCall(rockpool, pool.id)}>
          {t('join')}
        </Button>
      )}
    </LiveBar>
  );
}
