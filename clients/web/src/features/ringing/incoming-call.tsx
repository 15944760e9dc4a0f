// The dialog for an incoming call, which appears above whatever is open.

import type { Id, PoolView } from '@rockpool/client-core';
import { Phone, PhoneOff, Video } from 'lucide-react';
import { useEffect, useEffectEvent, useState } from 'react';
import { takeCallAnswer } from '../../platform/adapters/notifications.ts';
import { rich } from '../../platform/language/rich.ts';
import { logged } from '../../platform/log.ts';
import { openPool } from '../../platform/place/use-place.ts';
import { CALL_ANSWERED } from '../../platform/service-worker/build.ts';
import { useServices, useView } from '../../platform/services.ts';
import { nameOf } from '../../shell/live/live-frames.tsx';
import { PersonAvatar } from '../../ui/avatar.tsx';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { useAction } from '../../ui/use-action.ts';
import { joinCall } from '../calls/calling.ts';
import { useTone } from '../calls/use-tone.ts';
import { t } from './texts.ts';
import { useChosenTab } from './use-chosen-tab.ts';
import './ringing.css';

/** Shows one call at a time. Closing the dialog only silences the ringing, and does not tell the caller. */
export function IncomingCall() {
  const { pools, me } = useView();
  const isChosen = useChosenTab(`rockpool-ringing:${me?.deviceId}`);
  const [closed, setClosed] = useState<readonly Id[]>([]);
  const pool = pools.find(({ incomingCall: it }) => it && !closed.includes(it.entryId));
  const call = pool?.incomingCall;
  if (!isChosen || pool === undefined || call === undefined) return null;
  const isBusy = pools.some(({ callers }) => callers?.some((it) => it.deviceId === me?.deviceId));
  const onClose = () => setClosed([...closed, call.entryId]);
  return <Ringing key={call.entryId} {...{ pool, call, isBusy, onClose }} />;
}

function Ringing(props: {
  readonly pool: PoolView;
  readonly call: NonNullable<PoolView['incomingCall']>;
  /** True if this device is already in another pool's call. */
  readonly isBusy: boolean;
  readonly onClose: () => void;
}) {
  const { pool, call, isBusy, onClose } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  useTone(isBusy ? 'waiting' : 'incoming');
  const { userId } = call.caller;
  const isVideo = pool.callers?.some((it) => it.userId === userId && it.hasCamera);
  const accept = (hasCamera: boolean) => {
    onClose();
    openPool(pool.id);
    joinCall(rockpool, pool.id, { isAnswer: true, hasCamera });
  };
  const decline = () => run(() => rockpool.declineCall(pool.id, call.entryId));
  const takeAnswer = useEffectEvent(async () => {
    const answer = await takeCallAnswer(call.entryId);
    if (answer === 'accept') accept(false);
    if (answer === 'decline') await decline();
  });
  useEffect(() => {
    const take = () => void takeAnswer().catch(logged('The answer to a call was not read.'));
    const onMessage = ({ data }: MessageEvent) => data.type === CALL_ANSWERED && take();
    navigator.serviceWorker?.addEventListener('message', onMessage);
    take();
    return () => navigator.serviceWorker?.removeEventListener('message', onMessage);
  }, []);
  // No button gets the focus, because somebody who is typing would press that button with their next key.
  return (
    <Dialog title={t(isVideo ? 'titleVideo' : 'title')} onClose={onClose}>
      <div className="ringing-caller" role="alert">
        <PersonAvatar person={pool.members.find((it) => it.userId === userId) ?? call.caller} />
        <p>
          {rich(t, pool.chat ? 'calls' : 'callsPool', {
            name: pool.chat ? poolName(pool) : nameOf(pool, userId),
            pool: poolName(pool),
          })}
        </p>
        {isBusy && <p className="soft small">{t('endsOther')}</p>}
      </div>
      {error && <Failure error={error} />}
      <div className="ringing-answers">
        <Button icon={<PhoneOff aria-hidden="true" />} busy={busy} onClick={decline}>
          {t('decline')}
        </Button>
        <Button icon={<Phone aria-hidden="true" />} onClick={() => accept(false)}>
          {t('accept')}
        </Button>
        {isVideo && (
          <Button icon={<Video aria-hidden="true" />} onClick={() => accept(true)}>
            {t('acceptVideo')}
          </Button>
        )}
      </div>
    </Dialog>
  );
}
