import type { FileEntry, Id, PoolView } from '@rockpool/client-core';
import { Download, Ear, FolderOpen } from 'lucide-react';
import { memo, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { distinctName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { fileName } from '../../ui/file-name.ts';
import { useAction } from '../../ui/use-action.ts';
import { bytesInWords } from '../../ui/words.ts';
import { showFolder } from './file-card.tsx';
import { saveToDisk } from './save-to-disk.ts';
import { t } from './texts.ts';

/** Number of files shown at first, and added by each press of the button. */
const FILES_SHOWN = 100;

/** The files of a pool. A file's name leads to its message; complete files can be saved. */
export function FileList(props: {
  readonly pool: PoolView;
  readonly onShow: (entryId: Id) => void;
}) {
  const { pool } = props;
  const [shown, setShown] = useState(FILES_SHOWN);
  const all = pool.files.filter(({ author }) => pool.ignored[author.userId]?.how !== 'blocked');
  const files = all.slice(-shown).reverse();
  return (
    <section>
      <h3>{t('files.title')}</h3>
      {files.length === 0 ? (
        <p className="details-no-files soft small">{t('files.none')}</p>
      ) : (
        <ul className="details-files">
          {files.map((file) => (
            <FileItem
              key={file.id}
              file={file}
              poolId={pool.id}
              members={pool.members}
              onShow={props.onShow}
            />
          ))}
        </ul>
      )}
      {files.length < all.length && (
        <Button look="quiet" onClick={() => setShown(shown + FILES_SHOWN)}>
          {t('files.older')}
        </Button>
      )}
    </section>
  );
}

const FileItem = memo(function FileItem(props: {
  readonly file: FileEntry;
  readonly poolId: Id;
  readonly members: PoolView['members'];
  readonly onShow: (entryId: Id) => void;
}) {
  const services = useServices();
  const { busy, error, run } = useAction();
  const { file, poolId } = props;
  return (
    <li>
      <button type="button" className="details-file" onClick={() => props.onShow(file.id)}>
        <span className="details-file-name">{fileName(file)}</span>
        <span className="soft small">
          {bytesInWords(file.size)} · {file.mine ? t('files.byYou') : <bdi>{file.author.name}</bdi>}
        </span>
        {file.whisperTo && (
          <span className="details-file-whisper small">
            <Ear aria-hidden="true" />
            {file.mine
              ? t('files.whisperTo', { name: distinctName(file.whisperTo, props.members) })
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
