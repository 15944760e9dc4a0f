// The list of the files that were shared in a pool, other than photos and videos.

import type { FileEntry, Id, PoolView } from '@rockpool/client-core';
import { Download, FolderOpen } from 'lucide-react';
import { memo, useState } from 'react';
import { openEntry } from '../../../platform/place/use-place.ts';
import { useServices } from '../../../platform/services.ts';
import { Button, IconButton } from '../../../ui/button.tsx';
import { shownName } from '../../../ui/distinct-name.ts';
import { Failure } from '../../../ui/failure.tsx';
import { fileName } from '../../../ui/file-name.ts';
import { useAction } from '../../../ui/use-action.ts';
import { bytesInWords, dateInWords } from '../../../ui/words.ts';
import { showFolder } from '../file-card.tsx';
import { saveToDisk } from '../save-to-disk.ts';
import { t } from '../texts.ts';

const FILES_PER_PAGE = 100;

/** A file's name leads to its message, and complete files can be saved. */
export function FileList(props: { readonly pool: PoolView; readonly files: readonly FileEntry[] }) {
  const { pool, files } = props;
  const [shown, setShown] = useState(FILES_PER_PAGE);
  return (
    <div className="shared-content">
      {files.length === 0 && <p className="soft small">{t('files.none')}</p>}
      <ul className="shared-list">
        {files.slice(0, shown).map((file) => (
          <FileItem key={file.id} file={file} poolId={pool.id} members={pool.members} />
        ))}
      </ul>
      {shown < files.length && (
        <Button variant="quiet" onClick={() => setShown(shown + FILES_PER_PAGE)}>
          {t('files.older')}
        </Button>
      )}
    </div>
  );
}

const FileItem = memo(function FileItem(props: {
  readonly file: FileEntry;
  readonly poolId: Id;
  readonly members: PoolView['members'];
}) {
  const services = useServices();
  const { busy, error, run } = useAction();
  const { file, poolId } = props;
  return (
    <li>
      <button type="button" className="shared-item" onClick={() => openEntry(poolId, file.id)}>
        <span>{fileName(file)}</span>
        <span className="soft small">
          {bytesInWords(file.size)} ·{' '}
          {file.mine ? t('files.byYou') : <bdi>{shownName(file.author)}</bdi>} ·{' '}
          {dateInWords(file.timeMs, 'dayAndYear')}
        </span>
        {file.whisperTo && (
          <span className="shared-whisper small">
            {file.mine
              ? t('files.whisperTo', { name: shownName(file.whisperTo) })
              : t('files.whisperToMe')}
          </span>
        )}
      </button>
      {file.folder && (
        <IconButton
          label={t('files.open', { name: fileName(file) })}
          icon={<FolderOpen />}
          onClick={() => showFolder(file)}
        />
      )}
      {!file.folder && file.transfer.state === 'complete' && (
        <IconButton
          label={t('files.save', { name: file.name })}
          icon={<Download />}
          disabled={busy}
          onClick={() => run(() => saveToDisk(services, poolId, file))}
        />
      )}
      {error !== undefined && <Failure error={error} />}
    </li>
  );
});
