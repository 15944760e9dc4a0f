import { USER_DEVICES_MAX, USER_POOLS_MAX } from '@rockpool/protocol';
import { useEffect, useState } from 'react';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { ownError } from '../../ui/own-error.ts';
import { t } from './dialog-texts.ts';

/** If the page imported them, the bundler would make them one more file of the first load. */
const MAX = { devices: USER_DEVICES_MAX, pools: USER_POOLS_MAX };
const NOT_LOADED = ownError(t, 'notLoaded');

/** Loads the page only for those who open it. */
export function AdminDialog({ onClose }: { readonly onClose: () => void }) {
  const [Page, setPage] = useState<typeof import('./admin-page.tsx').AdminPage>();
  const [hasFailed, setFailed] = useState(false);
  useEffect(() => {
    import('./admin-page.tsx').then(
      ({ AdminPage }) => setPage(() => AdminPage),
      () => setFailed(true),
    );
  }, []);
  const waiting = hasFailed ? <Failure error={NOT_LOADED} /> : <p>{t('loading')}</p>;
  return (
    <Dialog title={t('title')} onClose={onClose}>
      {Page === undefined ? waiting : <Page max={MAX} />}
    </Dialog>
  );
}
