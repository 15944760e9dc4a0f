// Shows the app, or why it does not run in this tab.

import { useEffect } from 'react';
import { Blocked } from '../features/account/welcome/blocked.tsx';
import { ServicesContext } from '../platform/services.ts';
import { Button } from '../ui/button.tsx';
import { Failure } from '../ui/failure.tsx';
import { WelcomeFrame } from '../ui/welcome-frame.tsx';
import { App } from './app.tsx';
import { Opening } from './opening.tsx';
import type { PageState } from './page-state.ts';
import { t } from './page-texts.ts';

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
          <Button look="primary" onClick={state.takeOver}>
            {t('useHere')}
          </Button>
        </WelcomeFrame>
      );
    case 'outdated':
      return (
        <WelcomeFrame title={t('outdatedTitle')}>
          <p>{t('outdated')}</p>
          <Button look="primary" onClick={() => location.reload()}>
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

/** Shows a helpful text, and logs the browser's error to the console. */
function StartFailure({ cause }: { readonly cause: unknown }) {
  useEffect(() => console.error(cause), [cause]);
  const reason = (cause instanceof DOMException && START_FAILURES[cause.name]) || 'unopened';
  const error = { message: t(`${reason}.message`), remedy: t(`${reason}.remedy`) };
  return (
    <WelcomeFrame title={t('failedTitle')}>
      <Failure error={error} />
    </WelcomeFrame>
  );
}
