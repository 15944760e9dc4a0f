// The dialog that installs the page as an app, or explains how to do that in this browser.

import { Download } from 'lucide-react';
import { useState } from 'react';
import english from '../../../messages/en/install.json' with { type: 'json' };
import { canInstall, install, isWebKit } from '../../platform/adapters/install-offer.ts';
import { isAtPhoneAddress } from '../../platform/address-kind.ts';
import { rich } from '../../platform/language/rich.ts';
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import './install.css';

const t = texts('install', english);

export function InstallDialog({ onClose }: { readonly onClose: () => void }) {
  const [isOffered, setIsOffered] = useState(canInstall);
  // Browsers run no service worker on a page whose certificate caused a warning.
  const isBehindWarning = isAtPhoneAddress() && !navigator.serviceWorker?.controller;
  const ask = async () => {
    if (await install()) onClose();
    else setIsOffered(canInstall());
  };
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <div className="install-lead">
        <img src="/icon.svg" alt="" width="56" height="56" />
        <p>{t('benefit')}</p>
      </div>
      {isBehindWarning ? (
        <p>{rich(t, 'certificateFirst', { link: (text) => <a href="/rockpool.crt">{text}</a> })}</p>
      ) : isOffered ? (
        <div className="dialog-actions">
          <Button variant="primary" icon={<Download aria-hidden="true" />} onClick={ask}>
            {t('install')}
          </Button>
        </div>
      ) : isWebKit() ? (
        <AppleSteps />
      ) : (
        <p className="soft">{rich(t, 'byMenu')}</p>
      )}
    </Dialog>
  );
}

/**
 * The steps include signing in again, because WebKit gives an installed app its own storage and copies only cookies
 * into it (https://webkit.org/blog/14205).
 */
function AppleSteps() {
  return (
    <>
      <ol className="install-steps">
        <li>{rich(t, 'appleAdd')}</li>
        <li>{rich(t, 'appleSignIn')}</li>
        <li>{t('appleFetch')}</li>
      </ol>
      <div className="dialog-actions">
        <Button onClick={() => openDialog('archive')}>{t('export')}</Button>
      </div>
    </>
  );
}
