// The feature that notifies of new messages, even while the page is closed.

import type { PoolView } from '@rockpool/client-core';
import { levelOf } from '@rockpool/client-core/updates';
import { Bell } from 'lucide-react';
import english from '../../../messages/en/notifications.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { notBorrowed } from '../../shell/dialogs.tsx';
import type { DialogProps, Feature } from '../../shell/feature.ts';
import { isFullDevice } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { useAction } from '../../ui/use-action.ts';
import { NotificationsDialog } from './notifications-dialog.tsx';
import { Notifier } from './notifier.tsx';
import { OfferInConversation, OffersInList } from './offer.tsx';
import { useNotificationSettings } from './settings.ts';
import './notifications.css';

const t = texts('notifications', english);

export const notifications: Feature = {
  dialogs: { notifications: notBorrowed<DialogProps>(NotificationsDialog) },
  pageParts: [Notifier],
  railBanners: [OffersInList],
  poolBars: [OfferInConversation],
  settings: [
    {
      dialog: 'notifications',
      Icon: Bell,
      label: () => t('tool'),
      hint: () => t('toolHint'),
      isOffered: isFullDevice,
    },
  ],
  detailControls: [PoolLevel],
};

const LEVELS = ['all', 'mentions', 'none'] as const;

/** Lets the person choose which of a pool's messages cause a notification. */
function PoolLevel({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const { me } = useView();
  const { isOn } = useNotificationSettings();
  const { error, run } = useAction();
  if (me === undefined || me.temporaryUntilMs !== undefined) return null;
  return (
    <section>
      <h3>{t('title')}</h3>
      <div className="notifications-level">
        <SelectField
          label={t('level')}
          hint={t(`hint.${levelOf(pool)}`, {
            name: (pool.members.find(({ isMe }) => isMe) ?? me).name,
          })}
          value={levelOf(pool)}
          options={LEVELS.map((value) => ({ value, text: t(`level.${value}`) }))}
          onChoose={(level) => run(() => rockpool.setNotifyLevel(pool.id, level))}
        />
        {!isOn && levelOf(pool) !== 'none' && (
          <Button variant="quiet" onClick={() => openDialog('notifications')}>
            {t('offInBrowser')}
          </Button>
        )}
        {error !== undefined && <Failure error={error} />}
      </div>
    </section>
  );
}
