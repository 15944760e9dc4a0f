// One shared folder in a browser. Its address is `shared-folders/ID`, in the folder's pool.

import type { ActionResult, GuestPage, GuestRow } from '@rockpool/client-core';
import { FolderSync, Pencil, Plus, Trash2 } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import { fileSource } from '../../../platform/adapters/file-source.ts';
import { openDialog } from '../../../platform/place/use-place.ts';
import { useServices } from '../../../platform/services.ts';
import type { DialogProps } from '../../../shell/feature.ts';
import { Button, IconButton } from '../../../ui/button.tsx';
import { Dialog } from '../../../ui/dialog.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { ProgressBar } from '../../../ui/progress-bar.tsx';
import { Step } from '../../../ui/step.tsx';
import { type ActionState, useAction } from '../../../ui/use-action.ts';
import { useLeaveGuard } from '../../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../../ui/use-wake-lock.ts';
import { bytesInWords, listInWords } from '../../../ui/words.ts';
import { FileList, type Place, SearchField } from '../file-list.tsx';
import { knownFolder } from '../guest-note.tsx';
import { Lead, Note, useRowCount } from '../parts.tsx';
import { t as common } from '../texts.ts';
import { noteNames, useUnadded } from '../unadded-files.ts';
import { facts, nameOf, parentOf } from '../words.ts';
import { Delete, type Guest, OpenedFile, Rename } from './guest-screens.tsx';
import { t } from './texts.ts';

type Screen =
  | { readonly name: 'file'; readonly row: GuestRow }
  | { readonly name: 'rename' | 'delete'; readonly path: string };

export function GuestDialog({ pool, id, onClose }: DialogProps) {
  const folder = pool?.guestFolders?.find((it) => it.id === id);
  const [place, setPlace] = useState<Place>({ path: '', words: '' });
  const [screen, show] = useState<Screen>();
  // Adding goes on while the person looks at a file.
  const adding = useAction();
  useLeaveGuard(adding.busy);
  useWakeLock(adding.busy);
  useEffect(() => knownFolder(id ?? '').set(true), [id]);
  if (pool === undefined || folder === undefined)
    return (
      <Dialog title={common('title')} onClose={onClose}>
        <Lead>{common(pool?.isReading ? 'loading' : 'notShared')}</Lead>
      </Dialog>
    );
  const [guest, back] = [{ pool, folder }, () => show(undefined)];
  const onChanged = (path: string) => {
    if (path === place.path) setPlace({ path: parentOf(path), words: '' });
    back();
  };
  const title = screen?.name === 'file' ? nameOf(screen.row.path) : screen && t(screen.name);
  return (
    <Dialog
      title={title ?? folder.name}
      back={screen && { label: common('back'), go: back }}
      onClose={onClose}
    >
      <Step key={screen?.name}>
        {screen === undefined && <Files {...{ ...guest, adding, place, setPlace, show }} />}
        {screen?.name === 'file' && (
          <OpenedFile
            {...guest}
            row={screen.row}
            onChoose={(name) => show({ name, path: screen.row.path })}
          />
        )}
        {screen?.name === 'rename' && <Rename {...{ ...guest, onChanged }} path={screen.path} />}
        {screen?.name === 'delete' && (
          <Delete {...{ ...guest, onChanged }} path={screen.path} onCancel={back} />
        )}
      </Step>
    </Dialog>
  );
}

function useListing({ pool, folder }: Guest, { path, words }: Place) {
  const { rockpool } = useServices();
  const [read, setRead] = useState<ActionResult<GuestPage>>();
  const page = read?.ok ? read.value : undefined;
  const { count, showMore } = useRowCount(page);
  const version = folder.revision;
  useEffect(() => {
    let wanted: string | undefined = version;
    void rockpool
      .listFolder(pool.id, folder.id, { path, words, count })
      .then((answer) => wanted !== undefined && setRead(answer));
    return () => {
      wanted = undefined;
    };
  }, [rockpool, pool.id, folder.id, path, words, count, version]);
  return { page, error: read?.ok === false ? read.error : undefined, showMore };
}

function Files(
  props: Guest & {
    readonly adding: ActionState;
    readonly place: Place;
    readonly setPlace: (place: Place) => void;
    readonly show: (screen: Screen) => void;
  },
) {
  const { pool, folder, adding, place, setPlace, show } = props;
  const listed = useListing(props, place);
  const { page } = listed;
  const unadded = useUnadded(pool.id, true);
  const names = unadded.files.flatMap((it) => (it.folder === folder.id ? it.name : []));
  const unlisted = folder.isOnline || page?.isFetching ? common('loading') : '';
  const empty = page?.isCurrent || page?.files ? common('noFiles') : unlisted;
  const size = page?.files && common('size', { count: page.files, size: bytesInWords(page.bytes) });
  return (
    <div className="synced-tabs">
      <div role="status" className="synced-status synced-notes">
        {!folder.isOnline && page && !(page.isFetching && page.files === 0) && (
          <Note text={t(page.files > 0 ? 'offListed' : 'offUnlisted')} />
        )}
        {names.length > 0 && (
          <Note text={t('unadded', { names: listInWords(names) })}>
            <Button onClick={unadded.forget}>{common('done')}</Button>
          </Note>
        )}
        {page?.isPartial && <Note text={t('partial')} />}
        {folder.waiting > 0 && !adding.busy && (
          <p className="soft">{t(`waits.${folder.waitsIn}`, { count: folder.waiting })}</p>
        )}
      </div>
      {folder.mayWrite && <Add {...{ pool, folder, adding }} directory={place.path} />}
      <SearchField words={place.words} onType={(words) => setPlace({ ...place, words })} />
      <FileList
        {...{ name: folder.name, place, listed, empty, onEnter: setPlace }}
        noteOn={({ isWaiting, kind, files }) =>
          facts(
            isWaiting && t('rowWaits'),
            kind === 'folder' && common('fileCount', { count: files }),
          )
        }
        onOpen={(row) => show({ name: 'file', row })}
      >
        {folder.mayWrite && place.path !== '' && (
          <>
            <IconButton
              label={t('renameFolder')}
              icon={<Pencil />}
              onClick={() => show({ name: 'rename', path: place.path })}
            />
            <IconButton
              label={t('deleteFolder')}
              icon={<Trash2 />}
              onClick={() => show({ name: 'delete', path: place.path })}
            />
          </>
        )}
      </FileList>
      <div className="synced-more">
        <span className="soft small">
          {facts(size || false, !folder.mayWrite && common('readOnly'))}
        </span>
        <Button
          look="quiet"
          icon={<FolderSync aria-hidden="true" />}
          onClick={() => openDialog('get-app')}
        >
          {t('onComputer')}
        </Button>
      </div>
    </div>
  );
}

function Add(props: Guest & { readonly directory: string; readonly adding: ActionState }) {
  const { pool, folder, directory } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = props.adding;
  const [progress, setProgress] = useState({ value: 0, max: 0 });
  const input = useRef<HTMLInputElement>(null);
  const addAll = async (files: readonly File[]): Promise<ActionResult> => {
    const ends = await noteNames(rockpool, pool.id, folder.id, files);
    for (const [value, file] of files.entries()) {
      setProgress({ value, max: files.length });
      const source = fileSource(file);
      const added = await rockpool.addToFolder(
        pool.id,
        folder.id,
        directory,
        source,
        file.lastModified,
      );
      await Promise.all(ends.slice(value, added.ok ? value + 1 : undefined).map((end) => end()));
      if (!added.ok) return added;
    }
    return { ok: true, value: undefined };
  };
  return (
    <>
      <input
        ref={input}
        type="file"
        multiple
        hidden
        onChange={({ target }) => {
          const files = [...(target.files ?? [])];
          target.value = '';
          void run(() => addAll(files));
        }}
      />
      <div className="synced-actions">
        <Button
          look="primary"
          icon={<Plus aria-hidden="true" />}
          busy={busy}
          onClick={() => input.current?.click()}
        >
          {t('add')}
        </Button>
      </div>
      {busy && <ProgressBar label={t('adding')} {...progress} />}
      {error && <Failure error={error} />}
      {error && progress.max > 1 && (
        <p>{t('addedSome', { count: progress.value, total: progress.max })}</p>
      )}
    </>
  );
}
