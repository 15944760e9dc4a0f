// Renders the app, or a screen that explains why the app does not run in this tab.

import type { Capabilities, ClientView } from '@rockpool/client-core';
import { type FunctionComponent, type ReactNode, useEffect, useState } from 'react';
import english from '../../messages/en/page.json' with { type: 'json' };
import { PairThisDevice } from '../features/account/pair-this-device.tsx';
import { AccountClosed } from '../features/account/welcome/account-closed.tsx';
import { Blocked } from '../features/account/welcome/blocked.tsx';
import { BorrowedWelcome } from '../features/account/welcome/borrowed-welcome.tsx';
import { PaperKeySignIn } from '../features/account/welcome/paper-key-sign-in.tsx';
import { PhoneWelcome } from '../features/account/welcome/phone-welcome.tsx';
import { Welcome } from '../features/account/welcome/welcome.tsx';
import { isAtPhoneAddress } from '../platform/address-kind.ts';
import { texts } from '../platform/language/texts.ts';
import { LoadedOnUse } from '../platform/loaded-on-use.ts';
import { log, logged } from '../platform/log.ts';
import { isAppRequest } from '../platform/place/place.ts';
import { type AppServices, ServicesContext, useServices, useView } from '../platform/services.ts';
import { Button } from '../ui/button.tsx';
import { ErrorBoundary } from '../ui/error-boundary.tsx';
import { CopyReport, Failure } from '../ui/failure.tsx';
import { Notices } from '../ui/notices.tsx';
import { type Loading, onUse } from '../ui/on-use.tsx';
import { WelcomeFrame } from '../ui/welcome-frame.tsx';

const t = texts('page', english);

export function Page({ state }: { readonly state: PageState }) {
  switch (state.kind) {
    case 'opening':
      return state.screen ?? <Opening />;
    case 'ready':
      return (
        <ServicesContext value={state.services}>
          <App />
        </ServicesContext>
      );
    case 'blocked':
      return <Blocked by={state.by} />;
    case 'failed':
      return <StartFailure cause={state.cause} />;
    case 'elsewhere':
      return (
        <WelcomeFrame title={t('elsewhereTitle')}>
          <p>{t('elsewhere')}</p>
          <Button variant="primary" onClick={state.takeOver}>
            {t('useHere')}
          </Button>
        </WelcomeFrame>
      );
    case 'outdated':
      return (
        <WelcomeFrame title={t('outdatedTitle')}>
          <p>{t('outdated')}</p>
          <Button variant="primary" onClick={() => location.reload()}>
            {t('reload')}
          </Button>
        </WelcomeFrame>
      );
  }
}

const START_FAILURES: Readonly<Record<string, 'full' | 'newer'>> = {
  QuotaExceededError: 'full',
  VersionError: 'newer',
};

function StartFailure({ cause }: { readonly cause: unknown }) {
  useEffect(() => log.error('The page did not start.', cause), [cause]);
  const reason = (cause instanceof DOMException && START_FAILURES[cause.name]) || 'unopened';
  const error = { message: t(`${reason}.message`), remedy: t(`${reason}.remedy`) };
  return (
    <WelcomeFrame title={t('failedTitle')}>
      <Failure error={error} />
      <CopyReport />
    </WelcomeFrame>
  );
}

export type PageState =
  | { readonly kind: 'opening'; readonly screen?: ReactNode }
  | { readonly kind: 'ready'; readonly services: AppServices }
  | { readonly kind: 'blocked'; readonly by: NonNullable<Capabilities['blockedBy']> }
  | { readonly kind: 'elsewhere'; readonly takeOver: () => void }
  | { readonly kind: 'outdated' }
  | { readonly kind: 'failed'; readonly cause: unknown };

const panes = new LoadedOnUse<FunctionComponent>(async () => (await import('./home.tsx')).SignedIn);

/**
 * Loads the code and font of the signed-in panes while the engine is still reading its store. This is skipped without
 * a service worker, whose absence means that nobody has signed in here yet.
 */
export function loadPanesEarly(): void {
  if (!navigator.serviceWorker?.controller) return;
  // A failure to load has already been logged, and loading is retried when the panes are shown.
  panes.load().catch(() => {});
  // The font is loaded early, because a late font changes the height of all rows, which must then be measured again.
  document.fonts.load('1em Inter').catch(logged('The font was not loaded.'));
}

const SignedIn = onUse(panes, ScreenPlaceholder);

const Approval = onUse(
  new LoadedOnUse(async () => (await import('../features/apps/approval.tsx')).Approval),
  ScreenPlaceholder,
);

export function App() {
  const view = useView();
  const [isAsked] = useState(() => isAppRequest(location.hash));
  const approves = isAsked && (view.stage === 'signedIn' || view.stage === 'signedOut');
  const stage = <Stage view={view} />;
  return (
    <>
      <ErrorBoundary fallback={<Incomplete />}>
        {approves ? <Approval signIn={stage} /> : stage}
      </ErrorBoundary>
      {view.stage !== 'signedIn' && <Notices notices={view.notices} />}
    </>
  );
}

function Stage({ view }: { readonly view: ClientView }) {
  const { isBorrowed, isAccountClosed } = useServices();
  switch (view.stage) {
    case 'starting':
      return <Opening />;
    case 'blocked':
      return <Blocked by={view.capabilities.blockedBy} />;
    case 'signedOut':
      if (isAccountClosed) return <AccountClosed />;
      if (isAtPhoneAddress()) return <PhoneWelcome />;
      return isBorrowed ? (
        <BorrowedWelcome />
      ) : (
        <Welcome pairing={<PairThisDevice />} paperKey={<PaperKeySignIn />} />
      );
    case 'signedIn':
      return <SignedIn />;
  }
}

function ScreenPlaceholder({ hasFailed, retry }: Loading) {
  return hasFailed ? <Incomplete retry={retry} /> : <Opening />;
}

function Incomplete({ retry }: { readonly retry?: () => void }) {
  return (
    <WelcomeFrame title={t('incomplete.title')}>
      <p>{t('incomplete.text')}</p>
      {retry && (
        <Button variant="primary" onClick={retry}>
          {t('tryAgain')}
        </Button>
      )}
      <Button variant={retry ? 'plain' : 'primary'} onClick={() => location.reload()}>
        {t('reload')}
      </Button>
      <CopyReport />
    </WelcomeFrame>
  );
}

const SLOW_START_MS = 8_000;

/** The startup screen: only the logo from `tokens.css` at first, and a hint after SLOW_START_MS. */
function Opening() {
  const [long, setLong] = useState(false);

  useEffect(() => {
    const timer = setTimeout(() => setLong(true), SLOW_START_MS);
    return () => clearTimeout(timer);
  }, []);

  if (!long) {
    return (
      <p className="visually-hidden page-opening" role="status">
        {t('opening')}
      </p>
    );
  }
  return (
    <WelcomeFrame title={t('opening')}>
      <p role="status" data-opening>
        {t('openingTakesLong')}
      </p>
      <Button onClick={() => location.reload()}>{t('reload')}</Button>
    </WelcomeFrame>
  );
}
