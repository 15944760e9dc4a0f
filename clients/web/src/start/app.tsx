import type { ClientView } from '@rockpool/client-core';
import { Blocked } from '../features/account/welcome/blocked.tsx';
import { Welcome } from '../features/account/welcome/welcome.tsx';
import { isAtPhoneAddress } from '../platform/address-kind.ts';
import { useServices, useView } from '../platform/services.ts';
import { Notices } from '../ui/notices.tsx';
import { ErrorBoundary } from './error-boundary.tsx';
import { LazyPart } from './lazy-part.tsx';
import { Opening } from './opening.tsx';

export function App() {
  const view = useView();
  return (
    <>
      <ErrorBoundary>
        <Stage view={view} />
      </ErrorBoundary>
      <Notices notices={view.notices} />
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
      if (isAccountClosed) return <LazyPart key="AccountClosed" name="AccountClosed" />;
      if (isAtPhoneAddress()) return <LazyPart key="PhoneWelcome" name="PhoneWelcome" />;
      return isBorrowed ? (
        <LazyPart key="BorrowedWelcome" name="BorrowedWelcome" />
      ) : (
        <Welcome
          pairing={<LazyPart name="PairThisDevice" />}
          paperKey={<LazyPart name="PaperKeySignIn" />}
        />
      );
    case 'signedIn':
      return <LazyPart key="SignedIn" name="SignedIn" />;
  }
}
