// The banner about unconfirmed messages of a removed member or device.

import type { PoolView } from '@rockpool/client-core';
import { MessageCircleQuestion } from 'lucide-react';
import english from '../../../messages/en/unconfirmed.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import { Button } from '../../ui/button.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import './reports-bar.css';

const t = texts('unconfirmed', english);

/** Only the person who must decide whether to keep the messages sees the banner. */
export function UnconfirmedBar({ pool }: { readonly pool: PoolView }) {
  const [question] = pool.unconfirmed ?? [];
  const { me } = useView();
  if (question === undefined) return null;
  const { isOfLostDevice, person, hasMailbox } = question;
  const isOwn = isOfLostDevice && person.userId === me?.userId;
  return (
    <Banner topic="unconfirmed">
      <div className="reports-bar">
        <MessageCircleQuestion aria-hidden="true" />
        <p role="status">
          {isOwn ? t('bar.device') : t('bar.member', { name: shownName(person) })}
          {hasMailbox && ` ${t('bar.mailbox')}`}
        </p>
        <Button variant="quiet" onClick={() => openDialog('unconfirmed')}>
          {t('review')}
        </Button>
      </div>
    </Banner>
  );
}
