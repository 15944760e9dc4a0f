// The offers that appear after joining or inviting: to turn on notifications and, on phones, to install the app.

import { X } from 'lucide-react';
import { useState, useSyncExternalStore } from 'react';
import english from '../../../messages/en/notifications.json' with { type: 'json' };
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import {
  canInstall,
  install,
  isAppleTab,
  watchInstallOffer,
} from '../../platform/adapters/install-offer.ts';
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import { Button, IconButton } from '../../ui/button.tsx';
import { isTouchScreen } from '../../ui/touch.ts';
import { ONE_PANE, useMediaQuery } from '../../ui/use-screen.ts';
import { setSetting, turnOn, useNotificationSettings, useSetting } from './settings.ts';

const t = texts('notifications', english);

export function OffersInList() {
  return (
    useExpectsMessages() && (
      <>
        <NotificationsOffer topic="notificationsInList" />
        <InstallOffer />
      </>
    )
  );
}

/**
 * In the single-pane layout the offer appears in the conversation. Joining a pool and returning to the page both lead
 * there, so the person may never see the list of pools.
 */
export function OfferInConversation() {
  const isOnePane = useMediaQuery(ONE_PANE);
  return useExpectsMessages() && isOnePane && <NotificationsOffer topic="notifications" />;
}

function useExpectsMessages(): boolean {
  const { me, pools } = useView();
  const hasOthers = pools.some(({ members, invites }) => members.length > 1 || invites.length > 0);
  return hasOthers && me?.temporaryUntilMs === undefined;
}

/** The offer stays until it is answered, because a person who overlooks it misses messages. */
function NotificationsOffer({
  topic,
}: {
  readonly topic: 'notifications' | 'notificationsInList';
}) {
  const { permission, hasAnswered, isLost } = useNotificationSettings();
  const hasAnsweredInstall = useSetting('install') !== null;
  const needsApp = permission === 'uninstalled';
  if (hasAnswered || permission === 'unsupported') return null;
  if (permission === 'denied' && !isLost) return null;
  if (needsApp && hasAnsweredInstall) return null;
  const isInList = topic === 'notificationsInList';
  const kind = needsApp ? 'offer.appOnly' : isLost && !isAgentWindow ? 'offer.lost' : 'offer';
  const answer = async (accepts: boolean) => {
    if (needsApp) {
      setSetting('install', 'asked');
      if (accepts) openDialog('install');
    } else if (!accepts) setSetting('choice', 'off');
    else if (!(await turnOn())) openDialog('notifications');
  };
  return (
    <Banner topic={topic}>
      <Offer isInList={isInList} kind={kind} onAnswer={answer} />
    </Banner>
  );
}

/** Once the offer has been shown, later page loads do not repeat it, even if it was not answered. */
function InstallOffer() {
  const { permission } = useNotificationSettings();
  const hasDeclinedNotifications = useSetting('choice') === 'off';
  const [isOver, setOver] = useState(useSetting('install') !== null);
  const hasPrompt = useSyncExternalStore(watchInstallOffer, canInstall);
  const isInstallable = isAppleTab() || (hasPrompt && isTouchScreen());
  if (isOver || hasDeclinedNotifications || !isInstallable || permission === 'uninstalled')
    return null;
  const answer = (accepts: boolean) => {
    setOver(true);
    if (!accepts) return;
    if (hasPrompt) void install();
    else openDialog('install');
  };
  return (
    <Banner topic="install" onShown={() => setSetting('install', 'asked')}>
      <Offer isInList kind="offer.app" onAnswer={answer} />
    </Banner>
  );
}

function Offer(props: {
  readonly kind: 'offer' | 'offer.lost' | 'offer.app' | 'offer.appOnly';
  readonly isInList: boolean;
  readonly onAnswer: (accepts: boolean) => unknown;
}) {
  const { kind, isInList } = props;
  const isOfApp = kind === 'offer.app' || kind === 'offer.appOnly';
  const answer = (accepts: boolean) => {
    // Answering removes the focused button, so the focus is moved first.
    const next = isInList ? '.pool-rail-item[aria-current]' : '.conversation-back button';
    document.querySelector<HTMLElement>(next)?.focus();
    props.onAnswer(accepts);
  };
  return (
    <section
      className={isInList ? 'notifications-offer' : 'notifications-bar'}
      aria-label={t('title')}
    >
      <p className="small">{t(kind)}</p>
      <IconButton
        label={t(isOfApp ? 'noApp' : 'notNow')}
        icon={<X />}
        onClick={() => answer(false)}
      />
      <div>
        <Button variant="quiet" onClick={() => answer(true)}>
          {t(isOfApp ? 'install' : 'turnOn')}
        </Button>
      </div>
    </section>
  );
}
