// The screens on which a browser opens, renames or deletes one file or directory of a shared folder.

import type {
  ActionResult,
  FileSource,
  OnDemandFolderView,
  OnDemandRow,
  PoolView,
} from '@rockpool/client-core';
import { Download, MessageSquare, Pencil, Trash2 } from 'lucide-react';
import { type FormEvent, type ReactNode, useEffect, useState } from 'react';
import { publicOrigin } from '../../../platform/adapters/agent-window.ts';
import { goTo } from '../../../platform/place/use-place.ts';
import { useServices } from '../../../platform/services.ts';
import { useSendFromForm } from '../../../shell/composer/use-outbox.ts';
import { previewKind, shownType } from '../../../shell/pictures/preview-kind.ts';
import { maySend } from '../../../shell/rights.ts';
import { Button } from '../../../ui/button.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { TextField } from '../../../ui/field.tsx';
import { ProgressBar } from '../../../ui/progress-bar.tsx';
import { useShownImage } from '../../../ui/shown-images.ts';
import { useAction } from '../../../ui/use-action.ts';
import { useLeaveGuard } from '../../../ui/use-leave-guard.ts';
import { bytesInWords } from '../../../ui/words.ts';
import { Content } from '../../files/preview/viewer-dialog.tsx';
import { saveContent, slicesOf } from '../../files/save-to-disk.ts';
import { folderDialog, postedText } from '../file-link.ts';
import { FolderNotice, Lead } from '../parts.tsx';
import { t as common } from '../texts.ts';
import { facts, nameOf, whenInWords } from '../words.ts';
import { t } from './texts.ts';

export interface OpenFolder {
  readonly pool: PoolView;
  readonly folder: OnDemandFolderView;
}

type PathChangeProps = OpenFolder & {
  readonly path: string;
  readonly onChanged: (path: string) => void;
};

const NAME_BYTES_MAX = 230;

export function OpenedFile(
  props: OpenFolder & {
    readonly row: OnDemandRow;
    readonly onChoose: (what: 'rename' | 'delete') => void;
  },
) {
  const { pool, folder, row, onChoose } = props;
  const { rockpool } = useServices();
  const [opened, setOpened] = useState<
    ActionResult<FileSource> & { readonly wasOnline: boolean; readonly earlier?: FileSource }
  >();
  const { isOnline } = folder;
  // A file that was unavailable is opened again automatically when a computer comes online.
  const isDue = opened === undefined || (!opened.ok && isOnline && !opened.wasOnline);
  useEffect(() => {
    if (!isDue || row.kind !== 'file') return;
    const open = (isEarlier: boolean) =>
      rockpool.openFolderFile(pool.id, folder.id, row.path, isEarlier);
    void open(false).then(async (result) => {
      const earlier = result.ok ? undefined : await open(true);
      setOpened({ ...result, wasOnline: isOnline, ...(earlier?.ok && { earlier: earlier.value }) });
    });
  }, [rockpool, pool.id, folder.id, row.kind, row.path, isDue, isOnline]);
  const file = opened?.ok ? opened.value : opened?.earlier;
  const { save, busy, failure, progress } = useSaving(file);
  return (
    <>
      <p className="soft" data-first tabIndex={-1}>
        {row.kind === 'file'
          ? facts(bytesInWords(row.size), whenInWords(row.modifiedMs))
          : t('isLink')}
      </p>
      {opened === undefined && row.kind === 'file' && <p role="status">{common('loading')}</p>}
      {opened?.ok === false && <Failure error={opened.error} />}
      {opened?.earlier && <FolderNotice text={t('earlier')} />}
      {file && <Preview file={file} />}
      {progress}
      {failure}
      <div className="synced-actions">
        {file && (
          <Button
            variant="primary"
            icon={<Download aria-hidden="true" />}
            busy={busy}
            onClick={save}
          >
            {common('save')}
          </Button>
        )}
        {maySend(pool) && <PostLink {...{ pool, folder, row }} />}
        {folder.mayWrite && (
          <>
            <Button icon={<Pencil aria-hidden="true" />} onClick={() => onChoose('rename')}>
              {t('rename')}
            </Button>
            <Button icon={<Trash2 aria-hidden="true" />} onClick={() => onChoose('delete')}>
              {t('delete')}
            </Button>
          </>
        )}
      </div>
    </>
  );
}

function PostLink({ pool, folder, row }: OpenFolder & { readonly row: OnDemandRow }) {
  const send = useSendFromForm(pool, 'apart');
  const place = { poolId: pool.id, dialog: folderDialog(folder.id, row.link) };
  const text = postedText(nameOf(row.path), publicOrigin(), place);
  return (
    <Button
      icon={<MessageSquare aria-hidden="true" />}
      onClick={() => send({ text }, () => goTo({ poolId: pool.id }))}
    >
      {t('post')}
    </Button>
  );
}

async function readWholeFile(file: FileSource): Promise<File> {
  const pieces: Blob[] = [];
  for await (const slice of slicesOf(file)) pieces.push(new Blob([slice]));
  return new File(pieces, file.name, { type: shownType(file) ?? '' });
}

function useSaving(file: FileSource | undefined) {
  const { busy, error, run } = useAction();
  const [bytes, setBytes] = useState(0);
  useLeaveGuard(busy);
  const save = async (source: FileSource) => {
    setBytes(0);
    const read: FileSource['read'] = async (offset, length) => {
      const slice = await source.read(offset, length);
      setBytes(offset + slice.length);
      return slice;
    };
    return saveContent({ ...source, read }, () => readWholeFile({ ...source, read }));
  };
  return {
    busy,
    save: () => file && run(() => save(file)),
    failure: error && <Failure error={error} />,
    progress: busy && <ProgressBar label={common('save')} value={bytes} max={file?.size || 1} />,
  };
}

function Preview({ file }: { readonly file: FileSource }) {
  const kind = previewKind(file);
  if (kind === undefined) return null;
  return (
    <div className="viewer synced-preview" data-kind={kind}>
      {kind === 'image' ? <Picture file={file} /> : <Content file={file} />}
    </div>
  );
}

function Picture({ file }: { readonly file: FileSource }) {
  const [whole, setWhole] = useState<File | 'failed'>();
  useEffect(() => void readWholeFile(file).then(setWhole, () => setWhole('failed')), [file]);
  const { url, fault } = useShownImage(whole === 'failed' ? undefined : whole, file.size);
  if (whole === 'failed' || fault) return <p role="alert">{t('notShown')}</p>;
  return url ? <img src={url} alt={file.name} /> : <p role="status">{common('loading')}</p>;
}

export function NameForm(props: {
  readonly first?: string;
  readonly bytesMax?: number;
  readonly button: string;
  readonly children?: ReactNode;
  submit(name: string): Promise<ActionResult<unknown>>;
}) {
  const { busy, error, run } = useAction();
  const [name, setName] = useState(props.first ?? '');
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (!busy) void run(() => props.submit(name.normalize('NFC').trim()));
  };
  return (
    <form className="dialog-form" onSubmit={submit}>
      <TextField
        label={common('name')}
        value={name}
        data-first
        required
        bytesMax={props.bytesMax ?? NAME_BYTES_MAX}
        onChange={({ target }) => setName(target.value)}
      />
      {props.children}
      {error && <Failure error={error} />}
      <Button variant="primary" type="submit" busy={busy}>
        {props.button}
      </Button>
    </form>
  );
}

export function Rename({ pool, folder, path, onChanged }: PathChangeProps) {
  const { rockpool } = useServices();
  const rename = async (name: string) => {
    const renamed = await rockpool.renameInFolder(pool.id, folder.id, path, name);
    if (renamed.ok) onChanged(path);
    return renamed;
  };
  return <NameForm first={nameOf(path)} button={t('rename')} submit={rename} />;
}

/** `onChanged` gets the path of the new directory. */
export function Subfolder({ pool, folder, path, onChanged }: PathChangeProps) {
  const { rockpool } = useServices();
  const make = async (name: string) => {
    const made = await rockpool.makeSubfolder(pool.id, folder.id, path, name);
    if (made.ok) onChanged(path === '' ? name : `${path}/${name}`);
    return made;
  };
  return <NameForm button={t('create')} submit={make} />;
}

export function Delete(props: PathChangeProps & { readonly onCancel: () => void }) {
  const { pool, folder, path, onChanged } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const remove = async () => {
    if ((await run(() => rockpool.deleteInFolder(pool.id, folder.id, path))).ok) onChanged(path);
  };
  return (
    <>
      <Lead>{t('deleting', { name: nameOf(path) })}</Lead>
      {error && <Failure error={error} />}
      <div className="dialog-actions">
        <Button onClick={props.onCancel}>{common('cancel')}</Button>
        <Button variant="danger" busy={busy} onClick={remove}>
          {t('delete')}
        </Button>
      </div>
    </>
  );
}
