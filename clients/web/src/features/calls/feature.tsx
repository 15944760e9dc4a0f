// The feature for audio and video calls among the members of a pool.

import { CALL_DEVICES_MAX } from '@rockpool/protocol/limits';
import { Maximize2, MicOff, Phone, Video } from 'lucide-react';
import english from '../../../messages/en/calls.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices, useView } from '../../platform/services.ts';
import { atEnd, type Feature, type PoolProps } from '../../shell/feature.ts';
import { LiveBar, nameOf } from '../../shell/live/live-frames.tsx';
import { mayWrite } from '../../shell/rights.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { type Choice, ChoiceMenu } from '../../ui/choice-menu.tsx';
import { useObservable } from '../../ui/observable.ts';
import { listInWords } from '../../ui/words.ts';
import { CallPanel } from './call-panel.tsx';
import { calling, joinCall } from './calling.ts';

const t = texts('calls', english);

export const calls: Feature = {
  panels: [CallPanel],
  railLines: [({ callers }) => callers && t('inList')],
  poolButtons: [atEnd(CallButton)],
  poolBars: [CallBar],
};

function CallButton({ pool }: PoolProps) {
  const { rockpool } = useServices();
  const call = useObservable(calling);
  const isOwn = useView().ownPool?.id === pool.id;
  const isOutOfReach = isOwn || pool.chat?.state === 'ended' || pool.chat?.needsAccepting;
  if (isOutOfReach || (pool.callers === undefined && !mayWrite(pool))) return null;
  const choices: readonly Choice[] =
    call?.poolId === pool.id
      ? [{ text: t('back'), Icon: Maximize2, choose: () => call.state.change({ isLarge: true }) }]
      : [
          {
            text: t(pool.callers ? 'joinCall' : 'start'),
            Icon: Phone,
            choose: () => joinCall(rockpool, pool.id),
          },
          {
            text: t(pool.callers ? 'joinVideo' : 'startVideo'),
            Icon: Video,
            choose: () => joinCall(rockpool, pool.id, { hasCamera: true, hasPreview: true }),
          },
        ];
  return <ChoiceMenu label={t('call')} Icon={Phone} choices={choices} />;
}

function CallBar({ pool }: PoolProps) {
  const { rockpool } = useServices();
  const isIn = useObservable(calling)?.poolId === pool.id;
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
          <Button variant="primary" onClick={() => joinCall(rockpool, pool.id)}>
            {t('join')}
          </Button>
        </>
      )}
    </LiveBar>
  );
}
