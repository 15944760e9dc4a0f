// A browser cannot keep a directory, so it names the pool's folders and says how to get the app.

import { FolderSync } from 'lucide-react';
import english from '../../../messages/en/shared-folders-app.json' with { type: 'json' };
import { rich } from '../../platform/language/rich.ts';
import { texts } from '../../platform/language/texts.ts';
import { pathOf } from '../../platform/place/place.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import type { DialogProps, PoolProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { OperatorContact } from '../../ui/operator.tsx';
import './shared-folders.css';

const t = texts('shared-folders-app', english);

export function Section({ pool }: PoolProps) {
  return (
    <section>
      <h3>{t('title')}</h3>
      <div className="synced-card">
        <ul aria-label={t('title')}>
          {pool.sharedFolders?.map((name) => (
            <li key={name} className="synced-row">
              <FolderSync aria-hidden="true" />
              <strong className="synced-words">
                <bdi>{name}</bdi>
              </strong>
            </li>
          ))}
        </ul>
        <p className="soft small">{t('needsApp')}</p>
        <Button onClick={() => openDialog('shared-folders')}>{t('getApp')}</Button>
      </div>
    </section>
  );
}

export function FoldersDialog({ pool, onClose }: DialogProps) {
  const link = `rockpool://${location.host}${pathOf({ poolId: pool?.id })}`;
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <p>{t('what')}</p>
      <ol className="synced-steps">
        <li>
          {t('step.get')}
          <OperatorContact />
        </li>
        <li>{rich(t, 'step.start', { address: location.origin })}</li>
        <li>{t('step.join')}</li>
      </ol>
      <p>{rich(t, 'hasApp', { link: (text) => <a href={link}>{text}</a> })}</p>
    </Dialog>
  );
}
