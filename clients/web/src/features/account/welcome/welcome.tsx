// The welcome page, on which a device without an account signs in, pairs or creates an account.

import { type Capabilities, type ClientView, clockText } from '@rockpool/client-core';
import { DISPLAY_NAME_BYTES_MAX } from '@rockpool/protocol';
import { KeyRound, MonitorSmartphone, Smartphone, Usb } from 'lucide-react';
import { type ReactNode, type RefObject, useRef, useState } from 'react';
import { isAppleTab, isInstalled } from '../../../platform/adapters/install-offer.ts';
import { translated } from '../../../platform/language/language.ts';
import { BORROWED_PAGE } from '../../../platform/place/place.ts';
import { useServices, useView } from '../../../platform/services.ts';
import { useSelfUpdate } from '../../../shell/use-self-update.ts';
import { Button } from '../../../ui/button.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { NameField } from '../../../ui/joining.tsx';
import { LanguageField } from '../../../ui/language-field.tsx';
import { contentOnUse } from '../../../ui/on-use.tsx';
import { OperatorLine } from '../../../ui/operator.tsx';
import { t as ofUi } from '../../../ui/texts.ts';
import { tooLongInWords } from '../../../ui/too-long.ts';
import { useAction } from '../../../ui/use-action.ts';
import { WelcomeFrame } from '../../../ui/welcome-frame.tsx';
import { IntoApp, JoinForm, OutOfWebView } from '../../ways-in/on-use.ts';
import { useRestoreChoice } from './restore-choice.tsx';
import { SignInFailure } from './sign-in-failure.tsx';
import { t } from './texts.ts';
import { canCreate, canPair, welcomeWords } from './welcome-words.ts';

/** The screens that can be opened from the welcome page. Each name is also the text key of the screen's title. */
type WelcomeScreen = 'usePaperKey' | 'withLink' | 'inApp' | 'withPaperKey';

const JoinWithPaperKey = contentOnUse(
  async () => (await import('./join-with-paper-key.tsx')).JoinWithPaperKey,
);

/** Android's web views, for example, have no WebAuthn. */
const lacksPasskeys = typeof PublicKeyCredential === 'undefined';

const SCREENS = { withLink: <JoinForm />, inApp: <IntoApp /> };

export function Welcome(props: {
  /** The screen that is shown while another device adds this device. */
  readonly pairing: ReactNode;
  readonly paperKey: ReactNode;
}) {
  const view = useView();
  const { rockpool, isStartedAnew } = useServices();
  const { busy, error, run, forgetError } = useAction();
  const [way, setWay] = useState<{ readonly name: WelcomeScreen; readonly isOpen: boolean }>();
  const [name, setName] = useState('');
  const nameForm = useRef<HTMLFormElement>(null);
  const paperCode = useRef<string>(undefined);
  // Browsers do not say whether the person declined to create a passkey or was unable to.
  const [hasPasskeyFailed, setPasskeyFailed] = useState(false);
  const { arrival, server } = view;
  const mayCreate = canCreate(arrival, server);
  const waiting = server.status !== 'online';
  const restore = useRestoreChoice(mayCreate && !waiting);
  const signsIn = prefersSignIn(view);
  const words = welcomeWords(view);
  const title = isStartedAnew && arrival.kind === 'none' ? t('signedOut') : words.title;
  if (view.linking) return <WelcomeFrame title={t('addThisDevice')}>{props.pairing}</WelcomeFrame>;
  if (way?.isOpen) {
    const paperJoin = (
      <JoinWithPaperKey name={name} isRestorable={restore.isOn} shown={paperCode} />
    );
    const screens = { ...SCREENS, usePaperKey: props.paperKey, withPaperKey: paperJoin };
    return (
      <WelcomeFrame title={t(way.name)}>
        {screens[way.name]}
        <Button variant="quiet" onClick={() => setWay({ ...way, isOpen: false })}>
          {t('back')}
        </Button>
      </WelcomeFrame>
    );
  }
  const wayButton = (to: WelcomeScreen, variant: 'primary' | 'plain' | 'quiet') => (
    <Button
      variant={variant}
      autoFocus={way?.name === to}
      onClick={() => {
        if (to === 'withPaperKey' && !acceptsName(nameForm.current, name)) return;
        forgetError();
        setWay({ name: to, isOpen: true });
      }}
    >
      {t(to)}
    </Button>
  );
  // A browser without passkeys is probably another app's web view, from which Rockpool cannot be installed.
  const hasPasskeys = view.capabilities.thisDevice;
  const isInWebView = lacksPasskeys || (error?.code === 'PASSKEY_UNAVAILABLE' && !hasPasskeys);
  const isNewcomer = arrival.kind === 'invite' && !signsIn;
  const suggestsApp = isNewcomer && hasPasskeys && isAppleTab();
  const create = async () => {
    const made = await run(() => rockpool.createAccount(name, restore.isOn));
    if (!made.ok && made.error.code.startsWith('PASSKEY_')) setPasskeyFailed(true);
  };
  const form = mayCreate && (
    <AccountForm
      ref={nameForm}
      isPrimary={!signsIn && !suggestsApp && !lacksPasskeys}
      isBusy={busy || waiting || !restore.isKnown}
      name={name}
      onName={setName}
      onSubmit={create}
    />
  );
  const offersPaper = mayCreate && (hasPasskeyFailed || lacksPasskeys) && !server.hidesPaperOffer;
  const options = (
    <>
      {restore.control}
      <SignInOptions signsIn={signsIn} isBusy={busy || waiting} run={run} wayButton={wayButton} />
    </>
  );
  return (
    <WelcomeFrame title={title}>
      {isStartedAnew && <p role="status">{t('deleted')}</p>}
      <p>
        {arrival.kind === 'invite' && arrival.names && `${ofUi('invited.unchecked')} `}
        {suggestsApp ? t('appFirst') : words.lead}
      </p>
      {error !== undefined && error.code !== 'LINK_CANCELLED' && (
        <SignInFailure
          error={error}
          signIn={(removedIds) => rockpool.signIn(undefined, removedIds)}
          onClose={forgetError}
        />
      )}
      {isInWebView && <OutOfWebView />}
      <ServerErrorMessage server={server} />
      {suggestsApp ? wayButton('inApp', 'primary') : form}
      {offersPaper && <p className="small">{t('noPasskey')}</p>}
      {offersPaper && wayButton('withPaperKey', 'plain')}
      {/* An invited newcomer sees only one way to join; the other options are collapsed. */}
      {isNewcomer ? (
        <details className="welcome-more">
          <summary>{t('more')}</summary>
          <div>
            {suggestsApp && form}
            {options}
          </div>
        </details>
      ) : (
        options
      )}
      <OperatorLine />
    </WelcomeFrame>
  );
}

function SignInOptions(props: {
  readonly signsIn: boolean;
  readonly isBusy: boolean;
  readonly run: ReturnType<typeof useAction>['run'];
  readonly wayButton: (to: WelcomeScreen, variant: 'plain' | 'quiet') => ReactNode;
}) {
  const { signsIn, isBusy, run, wayButton } = props;
  const { arrival, server, capabilities } = useView();
  const { rockpool } = useServices();
  const lacksLink = (arrival.kind === 'none' || arrival.kind === 'broken') && !server.unclaimed;
  return (
    <>
      <div className="welcome-actions">
        {!server.unclaimed && (
          <Button
            variant={signsIn ? 'primary' : 'quiet'}
            icon={signsIn && <KeyRound aria-hidden="true" />}
            busy={isBusy}
            onClick={() => run(() => rockpool.signIn())}
          >
            {t('signIn')}
          </Button>
        )}
        {lacksLink && wayButton('withLink', isInstalled() ? 'plain' : 'quiet')}
        {canPair(arrival, server.unclaimed) && (
          <Button
            variant="quiet"
            busy={isBusy}
            onClick={() => run(() => rockpool.linkThisDevice())}
          >
            {t('pair')}
          </Button>
        )}
        {!server.unclaimed && wayButton('usePaperKey', 'quiet')}
      </div>
      {signsIn && !server.unclaimed && (
        <p className="welcome-link small">
          <a href={BORROWED_PAGE}>{t('borrowed')}</a>
        </p>
      )}
      <PasskeyOptions capabilities={capabilities} />
      <p className="welcome-promise">{t('promise')}</p>
      <LanguageField />
    </>
  );
}

/**
 * Returns whether the name is valid, and otherwise focuses the field, which says what is wrong. The name is checked
 * before the paper key is shown, so that nobody writes down a key and then has the name refused.
 */
function acceptsName(form: HTMLFormElement | null, name: string): boolean {
  if (form?.reportValidity() === false) return false;
  const fits = tooLongInWords(name, DISPLAY_NAME_BYTES_MAX) === undefined;
  if (!fits) form?.querySelector('input')?.focus();
  return fits;
}

function AccountForm(props: {
  readonly ref: RefObject<HTMLFormElement | null>;
  readonly isPrimary: boolean;
  readonly isBusy: boolean;
  readonly name: string;
  readonly onName: (name: string) => void;
  readonly onSubmit: () => unknown;
}) {
  const { arrival } = useView();
  return (
    <form
      ref={props.ref}
      className="welcome-name"
      onSubmit={(event) => {
        event.preventDefault();
        if (!props.isBusy) props.onSubmit();
      }}
    >
      <NameField name={props.name} onChange={props.onName} />
      <Button
        type="submit"
        variant={props.isPrimary ? 'primary' : 'plain'}
        icon={<KeyRound aria-hidden="true" />}
        busy={props.isBusy}
      >
        {t(arrival.kind === 'invite' ? 'join' : 'createAccount')}
      </Button>
    </form>
  );
}

function ServerErrorMessage({ server }: Pick<ClientView, 'server'>) {
  useSelfUpdate();
  if (server.versionError) return <Failure error={server.versionError} />;
  return (
    <>
      {server.clockAheadMs !== undefined && (
        <p role="alert">{translated(clockText(server.clockAheadMs))}</p>
      )}
      {server.status === 'offline' && (
        <p role="status" className="welcome-offline">
          {t('offline')}
        </p>
      )}
      {server.status === 'connecting' && (
        <p role="status" className="welcome-connecting soft small">
          {t('connecting')}
        </p>
      )}
    </>
  );
}

function prefersSignIn({ arrival, server, signInEndedMs }: ClientView): boolean {
  const isInvited = arrival.kind === 'firstAdmin' || arrival.kind === 'invite';
  return !canCreate(arrival, server) || !isInvited || signInEndedMs !== undefined;
}

function PasskeyOptions({ capabilities }: { readonly capabilities: Capabilities }) {
  const places = [
    { icon: MonitorSmartphone, name: t('passkeys.thisDevice'), works: capabilities.thisDevice },
    { icon: Smartphone, name: t('passkeys.phone'), works: capabilities.phone },
    { icon: Usb, name: t('passkeys.securityKey'), works: capabilities.securityKey },
  ].filter(({ works }) => works);
  if (places.length === 0) return null;
  return (
    <details className="welcome-passkey-kinds">
      <summary>{t('passkeys.title')}</summary>
      <ul className="welcome-passkeys">
        {places.map(({ icon: Icon, name }) => (
          <li key={name}>
            <Icon aria-hidden="true" />
            {name}
          </li>
        ))}
      </ul>
    </details>
  );
}
