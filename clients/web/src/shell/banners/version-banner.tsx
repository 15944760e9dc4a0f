// Shows a banner when this device and the servers have incompatible versions.

import type { ReactNode } from 'react';
import { fromEngine } from '../../platform/language/language.ts';
import { useView } from '../../platform/services.ts';
import { OperatorContact } from '../../ui/operator.tsx';
import { Banner } from './banner.tsx';

/** The banner stays as long as the versions are incompatible. `children` is the button that updates this device. */
export function VersionBanner({ children }: { readonly children: ReactNode }) {
  const error = useView().server.versionError;
  if (error === undefined) return null;
  return (
    <Banner topic="refused">
      <div className="device-note device-note-long" role="alert">
        <p>
          {fromEngine(error, 'message')} {fromEngine(error, 'remedy')}
          {error.code === 'SERVERS_OUTDATED' && <OperatorContact />}
        </p>
        {error.code === 'CLIENT_OUTDATED' && children}
      </div>
    </Banner>
  );
}
