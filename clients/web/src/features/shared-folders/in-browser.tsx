// The section and dialog that list a pool's shared folders in a browser. A browser cannot sync a directory, so it
// fetches files on demand, from the computers that sync the folder or from the pool backup.

import { FolderSync, Plus } from 'lucide-react';
import { openDialog } from '../../platform/place/use-place.ts';
import type { PoolProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { dialogOnUse } from '../../ui/on-use.tsx';
import { EndedFolders } from './ended-folders.tsx';
import { Row } from './parts.tsx';
import { t } from './texts.ts';
import { facts } from './words.ts';
import './shared-folders.css';

export const FoldersDialog = dialogOnUse(
  async () => (await import('./on-demand/on-demand-dialog.tsx')).OnDemandDialog,
);

const open = (id: string) => openDialog(`shared-folders/${id}`);

export function Section({ pool }: PoolProps) {
  const { onDemandFolders: folders, chat } = pool;
  if (folders === undefined && chat !== undefined) return null;
  return (
    <section>
      <h3>{t('title')}</h3>
      <div className="synced-card">
        {folders && (
          <ul aria-label={t('title')}>
            {folders.map(({ id, name, isOnline, isBackedUp, waiting }) => (
              <Row
                key={id}
                icon={<FolderSync aria-hidden="true" />}
                name={name}
                facts={facts(
                  !isOnline && !isBackedUp && t('allOff'),
                  waiting > 0 && t('waitCount', { count: waiting }),
                )}
                onOpen={() => open(id)}
              />
            ))}
          </ul>
        )}
        <EndedFolders pool={pool} />
        {chat === undefined && (
          <Button icon={<Plus aria-hidden="true" />} onClick={() => open('new')}>
            {t('newFolder')}
          </Button>
        )}
      </div>
    </section>
  );
}
