// Shows the banners about this device that belong to no particular feature.

import { useSyncExternalStore } from 'react';
import english from '../../../messages/en/shell.json' with { type: 'json' };
import type { StorageWarnings } from '../../platform/adapters/storage-warnings.ts';
import { fromEngine } from '../../platform/language/language.ts';
import { texts } from '../../platform/language/texts.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { noticesFor } from '../../ui/notices.tsx';
import { Banner } from './banner.tsx';

const t = texts('shell', english);

export function DeviceBanners() {
  const { storageWarnings } = useServices();
  const view = useView();
  const notices = noticesFor(view.notices, view.server.isAdmin);
  return (
    <>
      <div role="status">
        {notices.length > 0 && (
          <Banner topic="notice">
            <div
              className="device-note device-notices"
              data-trouble={notices.some(({ tone }) => tone === 'bad')}
            >
              {notices.map((notice) => (
                <p key={notice.id}>{fromEngine(notice, 'text')}</p>
              ))}
            </div>
          </Banner>
        )}
      </div>
      {storageWarnings && <StorageWarning warnings={storageWarnings} />}
    </>
  );
}

function StorageWarning({ warnings }: { readonly warnings: StorageWarnings }) {
  const warning = useSyncExternalStore(warnings.subscribe, warnings.current);
  if (warning === undefined) return null;
  return (
    <Banner topic={warning === 'full' ? 'deviceFull' : 'forgetful'}>
      <div className="device-note" role="status">
        <p>{t(`storage.${warning}`)}</p>
        <Button variant="quiet" onClick={warnings.dismiss}>
          {t('ok')}
        </Button>
      </div>
    </Banner>
  );
}
