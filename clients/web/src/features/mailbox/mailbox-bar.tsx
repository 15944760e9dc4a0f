// The banner in a conversation that reports the mailbox's errors, or suggests turning the mailbox on.

import { deliveryStatus, type PoolView } from '@rockpool/client-core';
import { Mailbox, X } from 'lucide-react';
import { useState } from 'react';
import { useServices, useView } from '../../platform/services.ts';
import type { PoolBanner } from '../../shell/banners/ranked-banners.ts';
import type { PoolProps } from '../../shell/feature.ts';
import { focusPane } from '../../shell/focus.ts';
import { hasAllFeatures } from '../../shell/rights.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { OperatorContact } from '../../ui/operator.tsx';
import { useAction } from '../../ui/use-action.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { declined, whomToAsk } from './offer.ts';
import { t } from './texts.ts';
import './mailbox.css';

/** The mailbox is suggested while a message waits for an offline member. States that last only a moment are not shown. */
export function useMailboxBanner(pool: PoolView): PoolBanner | undefined {
  const { me, server } = useView();
  const { isOn, error, waitsForKey } = pool.mailbox ?? {};
  // The error `down` is hidden while the servers are offline, because the page reports that elsewhere.
  const named = error === 'down' && server.status !== 'online' ? undefined : error;
  const [isDeclined, setDeclined] = useState(declined(pool.id).isSet);
  const isOffered =
    !isOn &&
    !isDeclined &&
    me?.mailbox !== undefined &&
    !me.mailbox.isDown &&
    waitsForOfflineMember(pool);
  // A newcomer gets recent messages with the invite, even before the mailbox's key. Those may be all that the mailbox
  // holds, so the text about waiting for the key is worded differently if this device has any messages.
  const hasMessages = pool.entries.some((it) => !it.mine && ['text', 'file'].includes(it.kind));
  const waiting = hasMessages ? 'waitsForRest' : 'waitsForKey';
  const state = named ?? (waitsForKey ? waiting : isOffered ? 'offer' : undefined);
  if (useSettled(state, undefined) !== state || state === undefined) return undefined;
  if (state === 'offer') {
    return {
      topic: 'deliveryOffer',
      content: <Offer pool={pool} onDeclined={() => setDeclined(true)} />,
    };
  }
  const content = (
    <div className="mailbox-bar" data-trouble={named !== undefined}>
      <Mailbox aria-hidden="true" />
      <p>
        {t(`bar.${state}`)}
        {(state === 'full' || state === 'faulty') && <OperatorContact />}
      </p>
    </div>
  );
  return { topic: named ? 'deliveryTrouble' : 'waitsForKey', content };
}

/** Returns whether the person's newest message waits for somebody who is offline. */
function waitsForOfflineMember(pool: PoolView): boolean {
  // Until a private chat is fully open, its messages travel through another pool, so the chat's own mailbox would not
  // help.
  if (!hasAllFeatures(pool)) return false;
  const newest = pool.entries.findLast(
    (it) => it.mine && (it.kind === 'text' || it.kind === 'file'),
  );
  if (newest?.kind !== 'text' && newest?.kind !== 'file') return false;
  const online = pool.members.flatMap(({ userId, devices }) =>
    devices.flatMap(({ deviceId, path }) => (path === 'offline' ? [] : [userId, deviceId])),
  );
  const status = deliveryStatus(newest, pool);
  // In a pool of over 100 people the status does not list who lacks the message, so any undelivered message counts.
  if (pool.members.length > 1 && status?.state === 'here' && status.awaited.length === 0)
    return true;
  return status?.awaited.some((id) => !online.includes(id)) === true;
}

function Offer({ pool, onDeclined }: PoolProps & { readonly onDeclined: () => void }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  // Either answer removes the focused button, so the focus moves to the conversation.
  const decline = () => {
    declined(pool.id).set(true);
    onDeclined();
    focusPane('conversation');
  };
  const turnOn = async () => {
    if ((await run(() => rockpool.setMailbox(pool.id, true))).ok) focusPane('conversation');
  };
  return (
    <div className="mailbox-bar">
      <Mailbox aria-hidden="true" />
      <div>
        <p>
          {t('offer')} {pool.role !== 'owner' && whomToAsk(pool)}
        </p>
        {pool.role === 'owner' && (
          <Button busy={busy} onClick={turnOn}>
            {t('turnOn')}
          </Button>
        )}
        {error !== undefined && <Failure error={error} />}
      </div>
      <IconButton label={t('decline')} icon={<X />} onClick={decline} />
    </div>
  );
}
