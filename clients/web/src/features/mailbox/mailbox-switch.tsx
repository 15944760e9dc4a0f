import { useRef, useState } from 'react';
import english from '../../../messages/en/mailbox-settings.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices, useView } from '../../platform/services.ts';
import type { PoolProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import { bytesInWords } from '../../ui/words.ts';
import { declined, whomToAsk } from './offer.ts';

const t = texts('mailbox-settings', english);

export function MailboxSection({ pool }: PoolProps) {
  return (
    <section>
      <h3>{t('title')}</h3>
      <div className="details-always-on">
        <MailboxSwitch pool={pool} />
      </div>
    </section>
  );
}

/** The switch for owners, and its state in words for other members. Nothing if these servers have no mailbox and it is off. */
export function MailboxSwitch({ pool }: PoolProps) {
  const { rockpool } = useServices();
  const { me, ownPool } = useView();
  const { busy, error, run } = useAction();
  const [isAsking, setAsking] = useState(false);
  const frame = useRef<HTMLDivElement>(null);
  const isOn = pool.mailbox?.isOn === true;
  if (!isOn && me?.mailbox === undefined) return null;
  const meaning = t(pool.id === ownPool?.id ? 'meaning.own' : 'meaning');
  const limit = me?.mailbox && t('limit', { size: bytesInWords(me.mailbox.fileBytesMax) });
  if (pool.role !== 'owner') {
    return (
      <p className="small">
        {isOn ? `${t('isOn')} ${meaning} ${limit ?? ''}` : `${t('isOff')} ${whomToAsk(pool)}`}
      </p>
    );
  }
  const endQuestion = () => {
    setAsking(false);
    frame.current?.querySelector('input')?.focus();
  };
  const turnOff = async () => {
    if ((await run(() => rockpool.setMailbox(pool.id, false))).ok) declined(pool.id).set(true);
    endQuestion();
  };
  return (
    <div className="dialog-form" ref={frame}>
      <div>
        <Switch
          label={t('switch')}
          isOn={isOn}
          busy={busy}
          onChange={(turnsOn) =>
            turnsOn ? run(() => rockpool.setMailbox(pool.id, true)) : setAsking(true)
          }
        >
          {meaning} {isOn && limit}
        </Switch>
      </div>
      {isAsking && isOn && (
        <div role="alert" className="dialog-form" ref={reveal}>
          <Caution>{t('deletes')}</Caution>
          <div className="dialog-actions">
            <Button onClick={endQuestion}>{t('cancel')}</Button>
            <Button look="danger" busy={busy} onClick={turnOff}>
              {t('turnOff')}
            </Button>
          </div>
        </div>
      )}
      {error !== undefined && <Failure error={error} />}
    </div>
  );
}

function reveal(question: HTMLElement | null): void {
  question?.scrollIntoView({ block: 'nearest' });
}
