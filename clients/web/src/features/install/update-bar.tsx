import { useEffect, useState } from 'react';
import { installWorker, watchBuild } from '../../platform/adapters/service-worker.ts';
import { useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { t } from './texts.ts';
import './install.css';

/** Keeps the page's files for a start without a network, and says when newer ones are there. It never reloads by itself. */
export function UpdateBar() {
  const isOnline = useView().server.status === 'online';
  const [state, setState] = useState<'current' | 'ready' | 'dismissed'>('current');
  useEffect(() => watchBuild(() => setState('ready')), []);
  // An upgrade restarts the nodes, so each new connection is a time to look.
  useEffect(() => {
    if (isOnline) void installWorker().then((isRemoved) => isRemoved && setState('ready'));
  }, [isOnline]);
  if (state !== 'ready') return null;
  return (
    <div className="device-note device-note-long update-bar" role="status">
      <p>{t('updateReady')}</p>
      <Button look="quiet" onClick={() => setState('dismissed')}>
        {t('later')}
      </Button>
      <Button look="quiet" onClick={() => location.reload()}>
        {t('reload')}
      </Button>
    </div>
  );
}
