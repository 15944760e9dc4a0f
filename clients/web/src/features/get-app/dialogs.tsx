// The dialogs that offer the desktop app's installers, for a first installation and for an update.

import { type Installer, installerName } from '@rockpool/protocol';
import { Download } from 'lucide-react';
import english from '../../../messages/en/get-app.json' with { type: 'json' };
import { isInstalled } from '../../platform/adapters/install-offer.ts';
import { pageVersion } from '../../platform/adapters/page-build.ts';
import { rich } from '../../platform/language/rich.ts';
import { texts } from '../../platform/language/texts.ts';
import { pathOf } from '../../platform/place/place.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import type { DialogProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { OperatorContact } from '../../ui/operator.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { addressOf, newerVersion, ownSystem, useInstallers } from './installers.ts';
import './get-app.css';

export const t = texts('get-app', english);

export function GetAppDialog({ pool, onClose }: DialogProps) {
  const installers = useInstallers();
  const isComputer = ownSystem() !== undefined;
  const link = `rockpool://${location.host}${pathOf({ poolId: pool?.id })}`;
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <p>{t('what')}</p>
      {!isComputer && <p>{t('notHere')}</p>}
      {!isComputer && !isInstalled() && (
        <div>
          <Button onClick={() => openDialog('install')}>{t('installPage')}</Button>
        </div>
      )}
      <Offer installers={installers} />
      <ol className="get-app-steps">
        <li>{t('step.install')}</li>
        <li>{rich(t, 'step.start', { address: location.origin })}</li>
        <li>{t('step.join')}</li>
      </ol>
      {isComputer && <p>{rich(t, 'hasApp', { link: (text) => <a href={link}>{text}</a> })}</p>}
    </Dialog>
  );
}

export function VersionDialog({ onClose }: DialogProps) {
  const installers = useInstallers();
  const version = newerVersion(installers);
  const isListed = typeof installers === 'object';
  const isRefused = useView().server.versionError?.code === 'CLIENT_OUTDATED';
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <p>{t('installed', { version: pageVersion() })}</p>
      {version !== undefined && (
        <p>
          <strong>{t('newer', { version })}</strong> {t('update')}
        </p>
      )}
      {isListed && version === undefined ? (
        <p>
          {t('noNewer')} {isRefused && t('askForIt')}
          {isRefused && <OperatorContact />}
        </p>
      ) : (
        <Offer installers={installers} />
      )}
    </Dialog>
  );
}

function Offer({ installers }: { readonly installers: ReturnType<typeof useInstallers> }) {
  if (typeof installers !== 'object') return <p role="status">{t(installers ?? 'asking')}</p>;
  const system = ownSystem();
  const own = installers.find((it) => it.system === system);
  const others = installers.filter((it) => it !== own);
  return (
    <>
      {own === undefined && (system !== undefined || others.length === 0) && (
        <p role="status">
          {t(others.length === 0 ? 'none' : 'notForThisSystem')}
          <OperatorContact />
        </p>
      )}
      {installers.length > 0 && (
        <>
          <ul className="get-app-files" aria-label={t('files')}>
            {own && <FileRow installer={own} isOwn />}
            {others.map((it) => (
              <FileRow key={it.system} installer={it} isOwn={false} />
            ))}
          </ul>
          <p className="soft small">{rich(t, 'trust')}</p>
        </>
      )}
    </>
  );
}

function FileRow({ installer, isOwn }: { readonly installer: Installer; readonly isOwn: boolean }) {
  const { system, version, size } = installer;
  return (
    <li>
      <a
        className={isOwn ? 'button button-primary' : undefined}
        href={addressOf(installer)}
        target="_blank"
        rel="noreferrer"
      >
        {isOwn && <Download aria-hidden="true" />}
        <span>{t(`download.${system}`)}</span>
      </a>
      <span className="soft small">
        {size === undefined
          ? t('version', { version })
          : t('versionAndSize', { version, size: bytesInWords(size) })}
      </span>
      {isOwn && <p className="small">{t(`needs.${system}`)}</p>}
      {isOwn && system === 'linux' && (
        <pre dir="ltr">
          <code>{`sudo apt install ~/Downloads/${installerName(installer)}`}</code>
        </pre>
      )}
      {isOwn && system === 'macos' && (
        <pre dir="ltr">
          <code>{`sudo npm install --global ~/Downloads/${installerName(installer)}\nrockpool open --install --at-login agent`}</code>
        </pre>
      )}
    </li>
  );
}
