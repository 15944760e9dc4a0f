// The feature for the page as an installed web app: its installation, its updates, and what other apps share with it.

import { MonitorDown } from 'lucide-react';
import { useEffect, useState } from 'react';
import english from '../../../messages/en/install.json' with { type: 'json' };
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { isBorrowedComputer } from '../../platform/adapters/borrowed-computer.ts';
import { isInstalled } from '../../platform/adapters/install-offer.ts';
import { installWorker, watchBuild } from '../../platform/adapters/service-worker.ts';
import { texts } from '../../platform/language/texts.ts';
import { SHARE_DIALOG } from '../../platform/service-worker/build.ts';
import { useView } from '../../platform/services.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import { VersionBanner } from '../../shell/banners/version-banner.tsx';
import { notBorrowed } from '../../shell/dialogs.tsx';
import type { DialogProps, Feature } from '../../shell/feature.ts';
import { isFullDevice } from '../../shell/rights.ts';
import { useSelfUpdate } from '../../shell/use-self-update.ts';
import { Button } from '../../ui/button.tsx';
import { WindowDialog } from '../window/window-banners.tsx';
import { InstallDialog } from './install-dialog.tsx';
import { ShareDialog } from './share-dialog.tsx';
import './install.css';

const t = texts('install', english);

export const install: Feature = {
  dialogs: {
    // An agent's window needs no installing, so it shows a dialog that explains the window instead.
    install: notBorrowed<DialogProps>(isAgentWindow ? WindowDialog : InstallDialog),
    [SHARE_DIALOG]: ShareDialog,
  },
  pageBars: isAgentWindow
    ? []
    : isBorrowedComputer
      ? [VersionMismatchBar]
      : [VersionMismatchBar, UpdateBar],
  settings: [
    {
      dialog: 'install',
      Icon: MonitorDown,
      label: () => t('tool'),
      hint: () => t('toolHint'),
      isOffered: (view) => !isInstalled() && !isAgentWindow && isFullDevice(view),
    },
  ],
};

function VersionMismatchBar() {
  const canReload = useSelfUpdate();
  return (
    <VersionBanner>
      {canReload ? (
        <Button variant="quiet" onClick={() => location.reload()}>
          {t('reload')}
        </Button>
      ) : (
        <span className="small">{t('fetching')}</span>
      )}
    </VersionBanner>
  );
}

/**
 * Installs the service worker, which caches the page's files for a start without a network, and announces a newer
 * build. The page is never reloaded automatically here.
 */
function UpdateBar() {
  const isOnline = useView().server.status === 'online';
  const [state, setState] = useState<'current' | 'ready' | 'dismissed'>('current');
  useEffect(() => watchBuild(() => setState('ready')), []);
  // The page checks for a new build after each reconnection, because the nodes may have been restarted for an upgrade.
  useEffect(() => {
    if (isOnline) void installWorker();
  }, [isOnline]);
  if (state !== 'ready') return null;
  return (
    <Banner topic="update">
      <div className="device-note device-note-long update-bar" role="status">
        <p>{t('updateReady')}</p>
        <Button variant="quiet" onClick={() => setState('dismissed')}>
          {t('later')}
        </Button>
        <Button variant="quiet" onClick={() => location.reload()}>
          {t('reload')}
        </Button>
      </div>
    </Banner>
  );
}
