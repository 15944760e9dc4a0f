import { type Capabilities, type ClientView, clockText } from '@rockpool/client-core';
import { KeyRound, MonitorSmartphone, Smartphone, Usb } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { isAppleTab, isInstalled } from '../../../platform/adapters/install-offer.ts';
import { translated } from '../../../platform/language/language.ts';
import { BORROWED_PAGE } from '../../../platform/place/place.ts';
import { useServices, useView } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { NameField, UncheckedNames } from '../../../ui/joining.tsx';
import { LanguageField } from '../../../ui/language-field.tsx';
import { OperatorLine } from '../../../ui/operator.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { WelcomeFrame } from '../../../ui/welcome-frame.tsx';
import { IntoApp, JoinForm, OutOfWebView } from '../../ways-in/on-use.ts';
import { useRestoreChoice } from './restore-choice.tsx';
import { t } from './texts.ts';
import { canCreate, canPair, isPerhapsUsed, welcomeWords } from './welcome-words.ts';

/** The further screens, by the key of their title. */
type Way = 'usePaperKey' | 'withLink' | 'inApp';

/** The page for a device without an account. */
export function Welcome(props: {
  /** Shown while another device adds this one. */
  readonly pairing: ReactNode;
  readonly paperKey: ReactNode;
}) {
  const view = useView();
  const { rockpool, isStartedAnew } = useServices();
  const { busy, error, run, forgetError } = useAction();
  const [way, setWay] = useState<{ readonly name: Way; readonly isOpen: boolean }>();
  const [name, setName] = useState('');
  const { arrival, server } = view;
  const mayCreate = canCreate(arrival, server);
  const waiting = server.status !== 'online';
  const restore = useRestoreChoice(mayCreate && !waiting);
  const signsIn = prefersSignIn(view);
  const words = welcomeWords(view);
  const title = isStartedAnew && arrival.kind === 'none' ? t('signedOut') : words.title;
  if (view.linking !== undefined) {
    return <WelcomeFrame title={t('addThisDevice')}>{props.pairing}</WelcomeFrame>;
  }
  if (way?.isOpen) {
    return (
      <WelcomeFrame title={t(way.name)}>
        {{ usePaperKey: props.paperKey, withLink: <JoinForm />, inApp: <IntoApp /> }[way.name]}
        <Button look="quiet" onClick={() => setWay({ ...way, isOpen: false })}>
          {t('back')}
        </Button>
      </WelcomeFrame>
    );
  }
  const wayButton = (to: Way, look: 'primary' | 'plain' | 'quiet') => (
    <Button
      look={look}
      autoFocus={way?.name === to}
      onClick={() => {
        forgetError();
        setWay({ name: to, isOpen: true });
      }}
    >
      {t(to)}
    </Button>
  );
  // Inside another app, which can install nothing either, the device offers no passkeys.
  const hasPasskeys = view.capabilities.thisDevice;
  const suggestsApp = arrival.kind === 'invite' && hasPasskeys && isAppleTab();
  const lacksLink = (arrival.kind === 'none' || arrival.kind === 'broken') && !server.unclaimed;
  return (
    <WelcomeFrame title={title}>
      {isStartedAnew && <p role="status">{t('deleted')}</p>}
      {arrival.kind === 'invite' && <UncheckedNames names={arrival.names} />}
      <p>{words.lead}</p>
      {error !== undefined && error.code !== 'LINK_CANCELLED' && <Failure error={error} />}
      {error?.code === 'PASSKEY_UNAVAILABLE' && !hasPasskeys && <OutOfWebView />}
      {server.clockAheadMs !== undefined && (
        <p role="alert">{translated(clockText(server.clockAheadMs))}</p>
      )}
      {server.status === 'offline' && (
        <p role="status" className="welcome-offline">
          {t('offline')}
        </p>
      )}
      {suggestsApp && (
        <div className="welcome-actions">
          <p>{t('appFirst')}</p>
          {wayButton('inApp', 'primary')}
        </div>
      )}
      <div className="welcome-actions">
        {mayCreate && (
          <form
            className="welcome-name"
            onSubmit={(event) => {
              event.preventDefault();
              if (!busy && !waiting) void run(() => rockpool.createAccount(name, restore.isOn));
            }}
          >
            <NameField name={name} onChange={setName} />
            <Button
              type="submit"
              look={signsIn || suggestsApp ? 'plain' : 'primary'}
              icon={<KeyRound aria-hidden="true" />}
              busy={busy || waiting}
            >
              {t(arrival.kind === 'invite' ? 'join' : 'createAccount')}
            </Button>
            {restore.control}
          </form>
        )}
        {!server.unclaimed && (
          <Button
            look={signsIn ? 'primary' : 'quiet'}
            icon={signsIn && <KeyRound aria-hidden="true" />}
            busy={busy || waiting}
            onClick={() => run(() => rockpool.signIn())}
          >
            {t('signIn')}
          </Button>
        )}
        {lacksLink && wayButton('withLink', isInstalled() ? 'plain' : 'quiet')}
        {canPair(arrival, server.unclaimed) && (
          <Button
            look="quiet"
            busy={busy || waiting}
            onClick={() => run(() => rockpool.linkThisDevice())}
          >
            {t('pair')}
          </Button>
        )}
        {signsIn && !server.unclaimed && wayButton('usePaperKey', 'quiet')}
      </div>
      {server.status === 'connecting' && (
        <p role="status" className="soft small">
          {t('connecting')}
        </p>
      )}
      {signsIn && !server.unclaimed && (
        <p className="welcome-link small">
          <a href={BORROWED_PAGE}>{t('borrowed')}</a>
        </p>
      )}
      <PasskeyOptions capabilities={view.capabilities} />
      <p className="welcome-promise">{t('promise')}</p>
      <OperatorLine />
      <LanguageField />
    </WelcomeFrame>
  );
}

function prefersSignIn({ arrival, server, signInEndedMs }: ClientView): boolean {
  const isInvited = arrival.kind === 'firstAdmin' || arrival.kind === 'invite';
  const hadAccount = signInEndedMs !== undefined || isPerhapsUsed(arrival, server);
  return !canCreate(arrival, server) || !isInvited || hadAccount;
}

function PasskeyOptions({ capabilities }: { readonly capabilities: Capabilities }) {
  const places = [
    { icon: MonitorSmartphone, name: t('passkeys.thisDevice'), works: capabilities.thisDevice },
    { icon: Smartphone, name: t('passkeys.phone'), works: capabilities.phone },
    { icon: Usb, name: t('passkeys.securityKey'), works: capabilities.securityKey },
  ].filter(({ works }) => works);
  return (
    <div>
      <h2>{t('passkeys.title')}</h2>
      <ul className="welcome-passkeys">
        {places.map(({ icon: Icon, name }) => (
          <li key={name}>
            <Icon aria-hidden="true" />
            {name}
          </li>
        ))}
      </ul>
    </div>
  );
}
