// Calls among the members of a pool.

import type { PoolView, Rockpool } from '@rockpool/client-core';
import { CALL_DEVICES_MAX } from '@rockpool/protocol/limits';
import { MicOff, Phone, Video } from 'lucide-react';
import english from '../../../messages/en/calls.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices } from '../../platform/services.ts';
import type { Feature, LiveChoice } from '../../shell/feature.ts';
import { LiveBar, nameOf } from '../../shell/live/live-frames.tsx';
import { mayWrite } from '../../shell/rights.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { useHeld } from '../../ui/held.ts';
import { listInWords } from '../../ui/words.ts';
import { CallPanel } from './call-panel.tsx';
import { calling, joinCall } from './calling.ts';

const t = texts('calls', english);

export const calls: Feature = {
  panels: [CallPanel],
  railLines: [({ callers }) => callers && t('inList')],
  liveChoices: [callChoice, videoChoice],
  poolBars: [CallBar],
};

function callChoice(pool: PoolView, rockpool: Rockpool): LiveChoice | undefined {
  const isIn = calling.get()?.poolId === pool.id;
  if (isIn || (pool.callers === undefined && !mayWrite(pool))) return undefined;
  const text = t(pool.callers ? 'joinCall' : 'start');
  return { text, icon: <Phone aria-hidden="true" />, choose: () => joinCall(rockpool, pool.id) };
}

function videoChoice(pool: PoolView, rockpool: Rockpool): LiveChoice | undefined {
  if (callChoice(pool, rockpool) === undefined) return undefined;
  const choose = () => joinCall(rockpool, pool.id, { hasCamera: true, hasPreview: true });
  const text = t(pool.callers ? 'joinVideo' : 'startVideo');
  return { text, icon: <Video aria-hidden="true" />, choose };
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
        <>
          <IconButton
            label={t('joinMuted')}
            icon={<MicOff />}
            onClick={() => joinCall(rockpool, pool.id, { isMuted: true })}
          />
          <Button look="primary" onClick={() => joinCall(rockpool, pool.id)}>
            {t('join')}
          </Button>
        </>
      )}
    </LiveBar>
  );
}
