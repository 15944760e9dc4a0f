// The dialog that sends files to a computer on the same network, or receives files from one. No server takes part.

import type { ActionResult } from '@rockpool/client-core';
import type {
  Chosen,
  NearbyQuestion,
  NearbyReceiver,
  OnProgress,
} from '@rockpool/client-core/window';
import { useCallback, useEffect, useState } from 'react';
import { logged } from '../../platform/log.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import { Step } from '../../ui/step.tsx';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import { usePolled } from '../../ui/use-polled.ts';
import { bytesInWords } from '../../ui/words.ts';
import { t, useAgent, useAgentWork, withTranslatedError } from './agent-work.ts';
import { Saved } from './saved-banner.tsx';

interface PendingQuestion extends NearbyQuestion {
  answer(isAgreed: boolean): void;
}

interface HandOver {
  confirm(question: NearbyQuestion): Promise<boolean>;
  readonly onProgress: OnProgress;
}

export function NearbyDialog({ onClose }: { readonly onClose: () => void }) {
  const askAgent = useAgent();
  const work = useAgentWork();
  const [doing, setDoing] = useState<'sending' | 'receiving'>('sending');
  const [asked, setAsked] = useState<PendingQuestion>();
  const [done, setDone] = useState<{ readonly to: string } | Chosen>();
  const cancel = useCallback(
    () => void askAgent('nearbyCancel', {}).catch(logged('A hand-over was not cancelled.')),
    [askAgent],
  );
  useEffect(() => cancel, [cancel]);
  const confirm = (question: NearbyQuestion) =>
    new Promise<boolean>((resolve) => {
      const answer = (isAgreed: boolean) => {
        setAsked(undefined);
        resolve(isAgreed);
      };
      setAsked({ ...question, answer });
    });
  const begin = async (
    what: typeof doing,
    run: (handOver: HandOver) => Promise<ActionResult<typeof done>>,
  ) => {
    setDoing(what);
    setDone(undefined);
    const result = await work.start((onProgress) => run({ confirm, onProgress }));
    setAsked(undefined);
    if (result.ok) setDone(result.value);
  };
  const send = ({ id: to, name }: NearbyReceiver) =>
    begin('sending', async (handOver) => {
      const chosen = await askAgent('choose', { kind: 'files', title: t('nearby.to', { name }) });
      if (!chosen.ok) return chosen;
      const ids = chosen.value.map(({ id }) => id);
      if (ids.length === 0) return { ok: true, value: undefined };
      const sent = await askAgent('nearbySend', { to, ids, ...handOver });
      return sent.ok ? { ok: true, value: { to: name } } : sent;
    });
  const receive = () => begin('receiving', (handOver) => askAgent('nearbyReceive', handOver));
  return (
    <Dialog title={t('nearby.title')} onClose={onClose}>
      {work.error && <Failure error={work.error} />}
      <div role="status">
        {done && ('to' in done ? t('nearby.sent', { name: done.to }) : <Saved saved={done} />)}
      </div>
      {asked ? (
        <Digits key={String(asked.offer)} asked={asked} isReceiving={doing === 'receiving'} />
      ) : work.busy ? (
        <Step key="busy">
          <p data-first tabIndex={-1}>
            {t(`nearby.${doing}`)}
          </p>
          {work.progress && <ProgressBar label={t('nearby.title')} {...work.progress} />}
        </Step>
      ) : (
        <Choices onSend={send} onReceive={receive} />
      )}
      {work.busy && <Button onClick={cancel}>{t('cancel')}</Button>}
    </Dialog>
  );
}

function Digits({
  asked,
  isReceiving,
}: {
  readonly asked: PendingQuestion;
  readonly isReceiving: boolean;
}) {
  const { name, digits, offer, answer } = asked;
  return (
    <Step>
      <p data-first tabIndex={-1}>
        {t('nearby.compare', { name })}
      </p>
      <p className="link-digits">{`${digits.slice(0, 3)} ${digits.slice(3)}`}</p>
      {offer && (
        <p className="window-path">
          {t('nearby.offer', {
            first: offer.first,
            more: offer.count - 1,
            size: bytesInWords(offer.size),
          })}
        </p>
      )}
      {(offer || !isReceiving) && (
        <div className="dialog-actions">
          <Button onClick={() => answer(false)}>{t('nearby.refuse')}</Button>
          <Button onClick={() => answer(true)}>{t(offer ? 'nearby.take' : 'nearby.give')}</Button>
        </div>
      )}
    </Step>
  );
}

function Choices(props: {
  readonly onSend: (to: NearbyReceiver) => void;
  readonly onReceive: () => void;
}) {
  const askAgent = useAgent();
  const { value: found } = usePolled(useCallback(() => askAgent('nearbyFind', {}), [askAgent]));
  const own = usePolled(useCallback(() => askAgent('nearbyOwn', {}), [askAgent]));
  const { busy, error, run } = useAction();
  const setOwn = (isOn: boolean) =>
    run(async () => withTranslatedError(await askAgent('nearbyOwn', { isOn }))).then(own.refresh);
  return (
    <Step>
      <section className="dialog-choice">
        <h3 data-first tabIndex={-1}>
          {t('nearby.send')}
        </h3>
        {!found?.length && (
          <p className="soft small">{t(found ? 'nearby.nobody' : 'nearby.looking')}</p>
        )}
        {found?.map((receiver) => (
          <Button key={receiver.id} onClick={() => props.onSend(receiver)}>
            {t(receiver.isOpen ? 'nearby.to' : 'nearby.toOwn', { name: receiver.name })}
          </Button>
        ))}
      </section>
      <section className="dialog-choice">
        <h3>{t('nearby.receive')}</h3>
        <p className="soft small">{t('nearby.receiveHint', { name: own.value?.name ?? '…' })}</p>
        <Button onClick={props.onReceive}>{t('nearby.wait')}</Button>
        <Switch
          label={t('nearby.own')}
          isOn={own.value?.isOn === true}
          {...{ busy }}
          onChange={setOwn}
        >
          {t('nearby.ownHint')}
        </Switch>
        {error && <Failure error={error} />}
      </section>
    </Step>
  );
}
