// The buttons, banners and dialog that lead to shared folders in the agent's window. The dialog's address is
// `shared-folders`, `shared-folders/new` or `shared-folders/ID`.

import { FolderSync, Plus } from 'lucide-react';
import { openDialog } from '../../platform/place/use-place.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import type { DialogProps, PoolProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { contentOnUse, dialogOnUse } from '../../ui/on-use.tsx';
import { EndedFolders } from './ended-folders.tsx';
import { t } from './texts.ts';
import { useFolders, useFollowFolders } from './use-agent.tsx';
import './shared-folders.css';

const FolderDialog = dialogOnUse(async () => (await import('./folder-dialog.tsx')).FolderDialog);
const FolderList = contentOnUse(async () => (await import('./folder-list.tsx')).FolderList);
const ShareDialog = dialogOnUse(async () => (await import('./share-and-join.tsx')).ShareDialog);

const open = (id: string) => openDialog(`shared-folders/${id}`);

/**
 * Shows a banner for each shared folder that needs a decision from the person. The banners appear in every pool,
 * because the folder's sync or backup waits for that decision.
 */
export function QuestionBars() {
  useFollowFolders();
  return useFolders()?.map(
    ({ id, name, here }) =>
      (here?.question || here?.backupChoice === 'asked') && (
        // The question about the backup can wait, so it must not hide more urgent banners.
        <Banner topic={here.question ? 'folderQuestion' : 'folderChanges'} key={id}>
          <div className="device-note device-note-long" role="alert">
            <p>{t(`bar.${here.question ?? 'backup'}`, { name })}</p>
            <Button onClick={() => open(id)}>{t('review')}</Button>
          </div>
        </Banner>
      ),
  );
}

export function RailButton() {
  return (
    <Button
      variant="quiet"
      className="synced-rail-button"
      icon={<FolderSync aria-hidden="true" />}
      onClick={() => openDialog('shared-folders')}
    >
      {t('title')}
    </Button>
  );
}

export function Section({ pool }: PoolProps) {
  const folders = useFolders()?.filter(({ poolId }) => poolId === pool.id) ?? [];
  if (folders.length === 0 && pool.chat !== undefined) return null;
  return (
    <section>
      <h3>{t('title')}</h3>
      <div className="synced-card">
        {folders.length > 0 && <FolderList folders={folders} onOpen={open} />}
        <EndedFolders pool={pool} />
        {pool.chat === undefined && <ShareButton />}
      </div>
    </section>
  );
}

export function FoldersDialog({ id, pool, pools, onClose }: DialogProps) {
  const folders = useFolders() ?? [];
  if (id === 'new') return <ShareDialog {...{ pool, pools, onClose }} onShared={open} />;
  if (id !== undefined) return <FolderDialog key={id} id={id} onClose={onClose} />;
  return (
    <Dialog title={t('title')} onClose={onClose}>
      {folders.length === 0 && <p>{t('what')}</p>}
      {folders.length > 0 && <FolderList folders={folders} onOpen={open} namesPools />}
      <div className="dialog-actions">
        <ShareButton variant="primary" />
      </div>
    </Dialog>
  );
}

function ShareButton({ variant }: { readonly variant?: 'primary' }) {
  return (
    <Button variant={variant} icon={<Plus aria-hidden="true" />} onClick={() => open('new')}>
      {t('shareFolder')}
    </Button>
  );
}
