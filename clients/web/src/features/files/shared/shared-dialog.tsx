// The dialog that lists everything that was shared in a pool, newest first. Its route is `shared/media`, `shared/files`
// or `shared/links`, and `shared/media/ENTRY` while the photo viewer is open.

import type { FileEntry } from '@rockpool/client-core';
import { useMemo } from 'react';
import { goTo, openDialog, places, usePlace } from '../../../platform/place/use-place.ts';
import type { DialogProps, PoolProps } from '../../../shell/feature.ts';
import { isPicture, isVoice } from '../../../shell/pictures/preview-kind.ts';
import { useOlderFiles } from '../../../shell/use-older-files.ts';
import { Dialog } from '../../../ui/dialog.tsx';
import { t } from '../albums/texts.ts';
import { Viewer } from '../albums/viewer.tsx';
import { t as ofFiles } from '../texts.ts';
import { FileList } from './file-list.tsx';
import { LinkList } from './link-list.tsx';
import { MediaGrid } from './media-grid.tsx';
import './shared.css';

const PARTS = ['media', 'files', 'links'] as const;

export function SharedDialog({ pool, id, onClose }: DialogProps & PoolProps) {
  const place = usePlace();
  const part = PARTS.find((name) => name === id) ?? 'media';
  useOlderFiles(pool, part !== 'links');
  const { media, others } = useMemo(() => {
    const isListed = (file: FileEntry) =>
      pool.ignored[file.author.userId]?.how !== 'blocked' &&
      (file.mine || !file.isUnpermitted) &&
      !isVoice(file);
    const all = pool.files.filter(isListed).reverse();
    return { media: all.filter(isPicture), others: all.filter((file) => !isPicture(file)) };
  }, [pool.files, pool.ignored]);
  const viewedId = place.dialog?.split('/')[2];
  const viewed = media.find((file) => file.id === viewedId);
  // The `close` event of the viewer, or of this dialog, may fire after the URL has already changed. It must then not
  // navigate again.
  const closeViewer = () =>
    places.current().dialog === place.dialog &&
    places.returnTo({ ...place, dialog: 'shared/media' });
  return (
    <Dialog title={ofFiles('shared')} onClose={onClose}>
      <div className="shared-parts">
        {PARTS.map((name) => (
          <button
            key={name}
            type="button"
            aria-pressed={name === part}
            onClick={() => openDialog(`shared/${name}`)}
          >
            {t(`part.${name}`)}
          </button>
        ))}
      </div>
      {part === 'media' && (
        <MediaGrid
          files={media}
          poolId={pool.id}
          onOpen={(file) => goTo({ ...place, dialog: `shared/media/${file.id}` })}
        />
      )}
      {part === 'files' && <FileList pool={pool} files={others} />}
      {part === 'links' && <LinkList pool={pool} />}
      {viewed && <Viewer pool={pool} entry={viewed} files={media} onClose={closeViewer} />}
    </Dialog>
  );
}
