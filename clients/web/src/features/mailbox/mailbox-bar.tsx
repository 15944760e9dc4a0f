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

/** Names what is wrong with the mailbox, or offers it while a message waits. What passes in a moment is not shown. */
export function useMailboxBanner(pool: PoolView): PoolBanner | undefined {
  const { me, server } = useView();
  const { isOn, error, waitsForKey } = pool.mailbox ?? {};
  // The page says elsewhere that no server answers.
  const named = error === 'down' && server.status !== 'online' ? undefined : error;
  const [isDeclined, setDeclined] = useState(declined(pool.id).isSet);
  const isOffered =
    !isOn && !isDeclined && me?.mailbox !== undefined && !me.mailbox.isDown && isWaiting(pool);
  // A welcome may have brought all the messages that wait there.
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

/** Whether the person's newest message waits for somebody who is away. */
function isWaiting(pool: PoolView): boolean {
  // Until then, messages travel through another pool, which this pool's mailbox would not help.
  if (!hasAllFeatures(pool)) return false;
  const newest = pool.entries.findLast(
    (it) => it.mine && (it.kind === 'text' || it.kind === 'file'),
  );
  if (newest?.kind !== 'text' && newest?.kind !== 'file') return false;
  const online = pool.members.flatMap(({ userId, devices }) =>
    devices.flatMap(({ deviceId, path }) => (path === 'offline' ? [] : [userId, deviceId])),
  );
  const status = deliveryStatus(newest, pool);
  // A pool of over 100 people does not say who is awaited.
  if (pool.members.length > 1 && status?.state === 'here' && status.awaited.length === 0)
    return true;
  return status?.awaited.some((id) => !online.includes(id)) === true;
}

function Offer({ pool, onDeclined }: PoolProps & { readonly onDeclined: () => void }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  // Both buttons disappear.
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
