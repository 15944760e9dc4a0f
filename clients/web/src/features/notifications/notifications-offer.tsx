import { X } from 'lucide-react';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { setSetting, turnOn, useNotificationSettings } from './settings.ts';
import { t } from './texts.ts';
import './notifications.css';

/** Asks once, as soon as there is somebody who could write. */
export function NotificationsOffer() {
  const { me, pools } = useView();
  const { permission, hasAnswered } = useNotificationSettings();
  const isPossible = permission !== 'denied' && permission !== 'unsupported';
  const hasCompany = pools.some(({ members }) => members.length > 1);
  if (hasAnswered || !isPossible || !hasCompany || me?.temporaryUntilMs !== undefined) return null;
  // Answering removes the offer and its focused button, so move the focus to the open pool first.
  const leave = () => document.querySelector<HTMLElement>('.pool-rail-item[aria-current]')?.focus();
  const decline = () => {
    leave();
    setSetting('choice', 'off');
  };
  const accept = async () => {
    leave();
    if (permission === 'uninstalled' || !(await turnOn())) openDialog('notifications');
  };
  return (
    <section className="notifications-offer" aria-label={t('title')}>
      <p className="small">{t('offer')}</p>
      <IconButton label={t('notNow')} icon={<X />} onClick={decline} />
      <Button look="quiet" onClick={accept}>
        {t('turnOn')}
      </Button>
    </section>
  );
}
