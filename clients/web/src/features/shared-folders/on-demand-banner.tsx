// The banner in a conversation that announces a new shared folder, or warns that files or changes from this device have
// not been uploaded yet.

import type { Id, PoolView } from '@rockpool/client-core';
import { FolderSync, X } from 'lucide-react';
import { useReducer } from 'react';
import { pageFlag } from '../../platform/page-flag.ts';
import { openDialog, usePlace } from '../../platform/place/use-place.ts';
import type { PoolBanner } from '../../shell/banners/ranked-banners.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { t } from './texts.ts';
import { useUnadded } from './unadded-files.ts';

export const folderSeenFlag = (id: Id) => pageFlag(`rockpool.folder.${id.slice(0, 16)}`);

export function useOnDemandBanner({
  id: poolId,
  onDemandFolders = [],
}: PoolView): PoolBanner | undefined {
  const isCovered = usePlace().dialog !== undefined;
  // The list of files that were chosen but never added is read again when a dialog closes, because the person may have
  // dismissed that list in the folder's dialog.
  const { files } = useUnadded(poolId, onDemandFolders.length > 0 && !isCovered);
  const [, update] = useReducer((count: number) => count + 1, 0);
  const lacking = onDemandFolders.find(({ id }) => files.some(({ folder }) => folder === id));
  const waiting = onDemandFolders.find(({ waitsIn }) => waitsIn !== 'mailbox');
  const folder =
    lacking ?? waiting ?? onDemandFolders.find(({ id }) => !folderSeenFlag(id).isSet());
  if (folder === undefined) return undefined;
  const about = lacking ? 'unadded' : waiting ? 'waiting' : 'new';
  const dismiss = () => {
    folderSeenFlag(folder.id).set(true);
    update();
  };
  const content = (
    <div className="mailbox-bar" data-trouble={about === 'unadded'}>
      <FolderSync aria-hidden="true" />
      <div>
        <p>{t(`note.${about}`, { name: folder.name })}</p>
        <Button onClick={() => openDialog(`shared-folders/${folder.id}`)}>{t('openFolder')}</Button>
      </div>
      {about === 'new' && <IconButton label={t('note.hide')} icon={<X />} onClick={dismiss} />}
    </div>
  );
  return { topic: about === 'new' ? 'newFolder' : 'folderChanges', content };
}
