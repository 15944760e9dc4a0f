// The page that explains why Rockpool cannot run in this browser, and what to do.

import type { Capabilities } from '@rockpool/client-core';
import { fromEngine } from '../../../platform/language/language.ts';
import { Failure } from '../../../ui/failure.tsx';
import { WelcomeFrame } from '../../../ui/welcome-frame.tsx';
import { OutOfWebView } from '../../ways-in/on-use.ts';
import { t } from './texts.ts';

export function Blocked({ by }: { readonly by: Capabilities['blockedBy'] }) {
  if (by === undefined) return null;
  return (
    <WelcomeFrame title={t('blocked')}>
      <Failure error={{ message: fromEngine(by, 'reason'), remedy: fromEngine(by, 'remedy') }} />
      {isSecureContext && typeof PublicKeyCredential === 'undefined' && <OutOfWebView />}
    </WelcomeFrame>
  );
}
