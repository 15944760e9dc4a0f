// The status texts of a call, which say who is there and why somebody cannot be heard.

import type { PoolView } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { fromEngine } from '../../platform/language/language.ts';
import { useSendFromForm } from '../../shell/composer/use-outbox.ts';
import { CaptureNotices, LiveNotice } from '../../shell/live/capture/capture-notices.tsx';
import { nameOf } from '../../shell/live/live-frames.tsx';
import { renderSlot, useSlots } from '../../shell/slots.ts';
import { Button } from '../../ui/button.tsx';
import { useObservable } from '../../ui/observable.ts';
import { OperatorContact } from '../../ui/operator.tsx';
import { countdownInWords, listInWords } from '../../ui/words.ts';
import type { CallProps } from './call-tiles.tsx';
import { isGone, type Partner } from './partners.ts';
import { t } from './texts.ts';

export function CallFacts({ call, pool }: CallProps) {
  const { partners, isPreview, connectedMs } = useObservable(call.state);
  const people = new Set(partners.filter((it) => !isGone(it)).map(({ userId }) => userId));
  const isRinging = people.size === 0 && pool?.ownCall?.state === 'calling';
  const [name = ''] = [...people].map((userId) => nameOf(pool, userId));
  const [awaited] = people.size === 0 ? (pool?.awaitedInCall ?? []) : [];
  const others = awaited
    ? t(awaited.error ? 'phase.noPath' : 'phase.connecting', {
        name: nameOf(pool, awaited.userId),
      })
    : t('others', { count: people.size, name });
  return (
    <>
      <span role="status">{isPreview ? t('preview') : !isRinging && others}</span>
      {connectedMs !== undefined && people.size > 0 && <Duration sinceMs={connectedMs} />}
    </>
  );
}

function Duration({ sinceMs }: { readonly sinceMs: number }) {
  const [nowMs, setNowMs] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNowMs(Date.now()), 1_000);
    return () => clearInterval(timer);
  }, []);
  return <span className="call-duration">{` · ${countdownInWords(nowMs - sinceMs)}`}</span>;
}

export function CallNotices({ call, pool }: CallProps) {
  const { partners, isPreview, unplayed, isSpeakerRefused } = useObservable(call.state);
  const { callLines } = useSlots();
  const unreached = pool?.awaitedInCall?.filter(({ error }) => error) ?? [];
  const why = unreached[0]?.error;
  // One notice names everybody with the same error, so that the notices do not crowd out the pictures.
  const note = (error: 'gone' | 'noPath', affected: readonly Pick<Partner, 'userId'>[]) => {
    const names = [...new Set(affected.map(({ userId }) => nameOf(pool, userId)))];
    const values = { names: listInWords(names), count: names.length };
    return (
      names.length > 0 && (
        <LiveNotice
          text={
            <>
              {t(error, values)}
              {error === 'noPath' && <OperatorContact />}
              {error === 'noPath' && why && ` ${fromEngine(why, 'reason')}`}
            </>
          }
        />
      )
    );
  };
  return (
    <div className="call-notes">
      {pool && !isPreview && renderSlot(callLines, { pool })}
      {pool && !isPreview && !pool.ownCall && !pool.awaitedInCall && partners.length === 0 && (
        <Invitation pool={pool} />
      )}
      <CaptureNotices capture={call.media.capture} canDismiss />
      {unplayed.length > 0 && (
        <LiveNotice text={t('unplayed')}>
          {/* Any click starts the sound, so this button needs no handler. */}
          <Button variant="primary">{t('play')}</Button>
        </LiveNotice>
      )}
      {isSpeakerRefused && <LiveNotice text={t('speakerRefused')} />}
      {note('gone', partners.filter(isGone))}
      {note('noPath', [
        ...partners.filter((it) => it.phase === 'noPath' && !isGone(it)),
        ...unreached,
      ])}
    </div>
  );
}

/** Offers to invite the other members with a message, for calls that do not ring on their devices. */
function Invitation({ pool }: { readonly pool: PoolView }) {
  const sendText = useSendFromForm(pool, 'public');
  const [isSent, setIsSent] = useState(false);
  const send = () => sendText({ text: t('come') }, () => setIsSent(true));
  return (
    <div className="call-invitation">
      <Button variant="quiet" busy={isSent} onClick={send}>
        {t(isSent ? 'told' : 'tell')}
      </Button>
    </div>
  );
}
