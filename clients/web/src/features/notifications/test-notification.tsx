// Sends this browser a test push along the same route as the members' pushes, and says which step failed.

import type { Rockpool } from '@rockpool/client-core';
import { isQuietNow } from '@rockpool/client-core/updates';
import { useState } from 'react';
import english from '../../../messages/en/notifications.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { TEST_PUSHED } from '../../platform/service-worker/build.ts';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { OperatorContact } from '../../ui/operator.tsx';

const t = texts('notifications', english);

const ARRIVAL_WAIT_MS = 25_000;

type Outcome = 'waiting' | 'quiet' | 'server' | 'noPool' | 'gone' | 'lost' | 'arrived';

export function TestNotification() {
  const { rockpool } = useServices();
  const [outcome, setOutcome] = useState<Outcome>();
  const [host, setHost] = useState('');
  const test = async () => {
    setOutcome('waiting');
    setHost(await pushHost());
    setOutcome(await tryPush(rockpool));
  };
  return (
    <div className="notifications-test">
      <Button busy={outcome === 'waiting'} onClick={test}>
        {t('test')}
      </Button>
      <p className="small" role="status">
        {outcome && t(`test.${outcome}`, { host })}
        {outcome === 'lost' && <OperatorContact />}
      </p>
    </div>
  );
}

/**
 * Returns the host name of the browser's push service. If the server is not allowed to use that service, the operator
 * needs the name to allow it.
 */
async function pushHost(): Promise<string> {
  const registration = await navigator.serviceWorker.getRegistration();
  const subscription = await registration?.pushManager.getSubscription();
  return subscription ? new URL(subscription.endpoint).host : '';
}

async function tryPush(rockpool: Rockpool): Promise<Outcome> {
  if (isQuietNow(rockpool.view(), Date.now())) return 'quiet';
  const listening = new AbortController();
  const arrival = new Promise<Outcome>((resolve) => {
    const onMessage = ({ data }: MessageEvent) => data.type === TEST_PUSHED && resolve('arrived');
    navigator.serviceWorker.addEventListener('message', onMessage, listening);
    setTimeout(resolve, ARRIVAL_WAIT_MS, 'lost');
  });
  const sent = await rockpool.sendTestPush();
  const outcome = !sent.ok ? 'server' : sent.value === 'taken' ? await arrival : sent.value;
  listening.abort();
  return outcome;
}
