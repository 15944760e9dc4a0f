// The feature that offers the desktop app's installers in a browser, and announces a newer version in the app's own
// window.

import { Laptop } from 'lucide-react';
import { useState } from 'react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { pageVersion } from '../../platform/adapters/page-build.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import { VersionBanner } from '../../shell/banners/version-banner.tsx';
import type { Feature } from '../../shell/feature.ts';
import { isFullDevice } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { GetAppDialog, t, VersionDialog } from './dialogs.tsx';
import { newerVersion, useInstallers } from './installers.ts';

export const getApp: Feature = {
  dialogs: { 'get-app': isAgentWindow ? VersionDialog : GetAppDialog },
  pageBars: isAgentWindow ? [VersionMismatchBar, NewerVersionBar] : [],
  settings: [
    {
      dialog: 'get-app',
      Icon: Laptop,
      label: () => t('title'),
      hint: () => (isAgentWindow ? t('version', { version: pageVersion() }) : t('hint')),
      isOffered: isFullDevice,
    },
  ],
};

function VersionMismatchBar() {
  return (
    <VersionBanner>
      <Button variant="quiet" onClick={() => openDialog('get-app')}>
        {t('howToUpdate')}
      </Button>
    </VersionBanner>
  );
}

function NewerVersionBar() {
  const version = newerVersion(useInstallers());
  const [dismissed, setDismissed] = useState<string>();
  if (version === undefined || version === dismissed) return null;
  return (
    <Banner topic="update">
      <div className="device-note device-note-long update-bar" role="status">
        <p>{t('newer', { version })}</p>
        <Button variant="quiet" onClick={() => setDismissed(version)}>
          {t('later')}
        </Button>
        <Button variant="quiet" onClick={() => openDialog('get-app')}>
          {t('howToUpdate')}
        </Button>
      </div>
    </Banner>
  );
}
