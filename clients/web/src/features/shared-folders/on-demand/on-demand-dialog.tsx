// The dialog of one shared folder in a browser. Within the folder's pool, its address is `shared-folders/ID`,
// `shared-folders/ID/LINK` for a file, or `shared-folders/new`.

import type { ActionResult, OnDemandPage, OnDemandRow } from '@rockpool/client-core';
import { FolderPlus, FolderSync, FolderX, History, Pencil, Trash2 } from 'lucide-react';
import { type ReactNode, useEffect, useState } from 'react';
import { goTo, openDialog, places, usePlace } from '../../../platform/place/use-place.ts';
import { useServices } from '../../../platform/services.ts';
import type { DialogProps } from '../../../shell/feature.ts';
import { Button, IconButton } from '../../../ui/button.tsx';
import { Dialog } from '../../../ui/dialog.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { Step } from '../../../ui/step.tsx';
import { bytesInWords, listInWords } from '../../../ui/words.ts';
import { folderDialog, linkInDialog } from '../file-link.ts';
import { FileList, type Place, SearchField } from '../file-list.tsx';
import { folderSeenFlag } from '../on-demand-banner.tsx';
import { FolderNotice, Lead, useRowCount } from '../parts.tsx';
import { t as common } from '../texts.ts';
import { useUnadded } from '../unadded-files.ts';
import { facts, nameOf, parentOf } from '../words.ts';
import { AddFiles, type Adding, ReplaceQuestion, useAdding } from './add-files.tsx';
import { RecentlyDeleted, Undo } from './deleted-files.tsx';
import { EarlierVersions } from './earlier-versions.tsx';
import { FolderState } from './folder-state.tsx';
import { Delete, OpenedFile, type OpenFolder, Rename, Subfolder } from './on-demand-screens.tsx';
import { End, StartDialog } from './start-and-end.tsx';
import { t } from './texts.ts';

type Screen =
  | { readonly name: 'rename' | 'delete' | 'subfolder'; readonly path: string }
  | { readonly name: 'deleted' | 'end' | 'takeOut' };

export function OnDemandDialog({ pool, id, onClose }: DialogProps) {
  if (id === 'new' && pool) return <StartDialog {...{ pool, onClose }} />;
  return <FolderDialog key={id} {...{ pool, id, onClose }} />;
}

function FolderDialog({ pool, id = '', onClose }: Pick<DialogProps, 'pool' | 'id' | 'onClose'>) {
  const folder = pool?.onDemandFolders?.find((it) => it.id === id);
  const link = linkInDialog(usePlace().dialog);
  const [place, setPlace] = useState<Place>({ path: '', words: '' });
  const [screen, setScreen] = useState<Screen>();
  const [deleted, setDeleted] = useState<string>();
  const adding = useAdding();
  useEffect(() => folderSeenFlag(id).set(true), [id]);
  if (pool === undefined || folder === undefined)
    return (
      <Dialog title={common('title')} onClose={onClose}>
        <Lead>{common(pool?.isReading ? 'loading' : 'notShared')}</Lead>
      </Dialog>
    );
  const show = (next: Screen | undefined) => {
    setScreen(next);
    setDeleted(undefined);
    if (link) places.returnTo({ ...places.current(), dialog: folderDialog(id) });
  };
  const [openFolder, back] = [{ pool, folder }, () => show(undefined)];
  const onChanged = (path: string) => {
    if (path === place.path) setPlace({ path: parentOf(path), words: '' });
    back();
    if (screen?.name === 'delete') setDeleted(path);
  };
  const onMade = (path: string) => {
    setPlace({ path, words: '' });
    back();
  };
  const question = adding.question && (
    <ReplaceQuestion {...adding.question} isBackedUp={folder.isBackedUp === true} />
  );
  if (link)
    return (
      <FileDialog key={link} {...{ ...openFolder, link }} onChoose={show} onClose={back}>
        {question}
      </FileDialog>
    );
  return (
    <Dialog
      title={screen ? t(screen.name) : folder.name}
      back={screen && { label: common('back'), go: back }}
      onClose={onClose}
    >
      <Step key={screen?.name}>
        {screen === undefined && (
          <Files {...{ ...openFolder, adding, deleted, place, setPlace, show }} />
        )}
        {screen?.name === 'rename' && (
          <Rename {...{ ...openFolder, onChanged }} path={screen.path} />
        )}
        {screen?.name === 'delete' && (
          <Delete {...{ ...openFolder, onChanged }} path={screen.path} onCancel={back} />
        )}
        {screen?.name === 'subfolder' && (
          <Subfolder {...openFolder} path={screen.path} onChanged={onMade} />
        )}
        {screen?.name === 'deleted' && <RecentlyDeleted {...openFolder} />}
        {(screen?.name === 'end' || screen?.name === 'takeOut') && (
          <End {...openFolder} onCancel={back} onEnded={folder.hasNoComputer ? onClose : back} />
        )}
      </Step>
      {question}
    </Dialog>
  );
}

/** A file gets its own dialog, because Android's Back closes the topmost dialog, and must lead back to the list. */
function FileDialog(
  props: OpenFolder & {
    readonly link: string;
    readonly onChoose: (screen: Screen) => void;
    readonly onClose: () => void;
    readonly children: ReactNode;
  },
) {
  const { pool, folder, link, onClose } = props;
  const { page, error } = useListing(props, { link });
  const [row] = page?.rows ?? [];
  const isAwaited = page === undefined || page.isFetching || (folder.isOnline && !page.isCurrent);
  const absence = page?.isCurrent ? t('fileGone') : t('fileUnlisted');
  return (
    <Dialog
      title={row ? nameOf(row.path) : folder.name}
      back={{ label: common('back'), go: onClose }}
      onClose={onClose}
    >
      <Step>
        {error && <Failure error={error} />}
        {!error && !row && <p role="status">{isAwaited ? common('loading') : absence}</p>}
        {row && (
          <OpenedFile
            key={row.link}
            {...{ pool, folder, row }}
            onChoose={(name) => props.onChoose({ name, path: row.path })}
          />
        )}
        {row?.kind === 'file' && folder.mayWrite && (
          <EarlierVersions {...{ pool, folder }} path={row.path} />
        )}
      </Step>
      {props.children}
    </Dialog>
  );
}

function useListing(
  { pool, folder }: OpenFolder,
  wanted: Partial<Place> & { readonly link?: string },
) {
  const { path = '', words = '', link } = wanted;
  const { rockpool } = useServices();
  const [read, setRead] = useState<{ path: string; answer: ActionResult<OnDemandPage> }>();
  const page = read?.answer.ok ? read.answer.value : undefined;
  const { count, showMore } = useRowCount(page);
  const version = folder.revision;
  useEffect(() => {
    let awaited: string | undefined = version;
    void rockpool
      .listFolder(pool.id, folder.id, { path, words, count, ...(link && { link }) })
      .then((answer) => awaited !== undefined && setRead({ path, answer }));
    return () => {
      awaited = undefined;
    };
  }, [rockpool, pool.id, folder.id, path, words, link, count, version]);
  const isGone = read?.path === path && page?.isDirectory === false;
  return {
    page,
    error: read?.answer.ok === false ? read.answer.error : undefined,
    showMore,
    isGone,
  };
}

function Files(
  props: OpenFolder & {
    readonly adding: Adding;
    /** The path that the person has just deleted. */
    readonly deleted: string | undefined;
    readonly place: Place;
    readonly setPlace: (place: Place) => void;
    readonly show: (screen: Screen | undefined) => void;
  },
) {
  const { pool, folder, adding, deleted, place, setPlace, show } = props;
  const listed = useListing(props, place);
  const { page, isGone } = listed;
  const mayWrite = folder.mayWrite && !isGone;
  const unadded = useUnadded(pool.id, true);
  const names = unadded.files.flatMap((it) => (it.folder === folder.id ? it.name : []));
  const unlisted = folder.isOnline || page?.isFetching ? common('loading') : '';
  const none = isGone ? t('subfolderGone') : common('noFiles');
  const empty = page?.isCurrent || page?.files ? none : unlisted;
  const size = page?.files && common('size', { count: page.files, size: bytesInWords(page.bytes) });
  return (
    <div className="synced-tabs">
      <div role="status" className="synced-status synced-notes">
        {page && <FolderState {...{ pool, folder, page }} isAdding={adding.busy} />}
        {names.length > 0 && (
          <FolderNotice text={t('unadded', { names: listInWords(names) })}>
            <Button onClick={unadded.forget}>{common('done')}</Button>
          </FolderNotice>
        )}
        {page?.rows.some((it) => it.conflictWith) && <FolderNotice text={t('conflicts')} />}
        {page?.isPartial && <FolderNotice text={t('partial')} />}
      </div>
      {deleted !== undefined && <Undo {...{ pool, folder }} path={deleted} />}
      {mayWrite && (
        <AddFiles
          target={{ poolId: pool.id, folder: folder.id, directory: place.path }}
          adding={adding}
        >
          <Button
            icon={<FolderPlus aria-hidden="true" />}
            onClick={() => show({ name: 'subfolder', path: place.path })}
          >
            {t('subfolder')}
          </Button>
        </AddFiles>
      )}
      <SearchField words={place.words} onType={(words) => setPlace({ ...place, words })} />
      <FileList
        {...{ name: folder.name, place, listed, empty, onEnter: setPlace }}
        noteOn={(row) => remarkOn(row, folder)}
        onOpen={({ link }) => {
          show(undefined);
          goTo({ ...places.current(), dialog: folderDialog(folder.id, link) });
        }}
      >
        {mayWrite && place.path !== '' && (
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
      </div>
      <FolderActions folder={folder} show={show} />
    </div>
  );
}

function remarkOn(row: OnDemandRow, { isBackedUp }: OpenFolder['folder']): string {
  return facts(
    row.conflictWith && t('rowConflict', { name: nameOf(row.conflictWith) }),
    row.isWaiting && t(isBackedUp ? 'rowUnsaved' : 'rowWaits'),
    row.isAway && t('rowAway'),
    row.kind === 'folder' && common('fileCount', { count: row.files }),
  );
}

function FolderActions({
  folder,
  show,
}: Pick<OpenFolder, 'folder'> & { show(screen: Screen): void }) {
  const ending = folder.hasNoComputer ? 'end' : 'takeOut';
  return (
    <div className="synced-more">
      {folder.mayWrite && (
        <Button
          variant="quiet"
          icon={<History aria-hidden="true" />}
          onClick={() => show({ name: 'deleted' })}
        >
          {t('deleted')}
        </Button>
      )}
      <Button
        variant="quiet"
        icon={<FolderSync aria-hidden="true" />}
        onClick={() => openDialog('get-app')}
      >
        {t('onComputer')}
      </Button>
      {folder.mayEnd && (
        <Button
          variant="quiet"
          icon={<FolderX aria-hidden="true" />}
          onClick={() => show({ name: ending })}
        >
          {t(ending)}
        </Button>
      )}
    </div>
  );
}
