// The card of a file or folder in the conversation, with the state of its transfer and its buttons.

import type { FileEntry, Id } from '@rockpool/client-core';
import {
  CloudDownload,
  Download,
  FileArchive,
  FileAudio,
  File as FileIcon,
  FileImage,
  FileText,
  FileVideo,
  Folder,
  FolderOpen,
  Pause,
  RotateCw,
} from 'lucide-react';
import { useEffect, useState, useSyncExternalStore } from 'react';
import { readPermissionPrompt } from '../../platform/adapters/stored-originals.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { fileName } from '../../ui/file-name.ts';
import { Phrases } from '../../ui/phrases.tsx';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import { type ActionState, useAction } from '../../ui/use-action.ts';
import { useFileFromBackup } from '../backup/files.ts';
import { nextStep } from './next-step.ts';
import { playsInCard, ViewButton } from './preview/view-button.tsx';
import { saveToDisk } from './save-to-disk.ts';
import { t } from './texts.ts';
import { factWords, hintWords, transferWords } from './transfer-words.ts';
import { AudioPlayer } from './voice/audio-player.tsx';
import './file-card.css';

const ICONS = new Map([
  ['audio', FileAudio],
  ['image', FileImage],
  ['text', FileText],
  ['video', FileVideo],
]);

/** These icons are for files whose media type says nothing of their kind. */
const ICONS_BY_NAME = [
  [/\.(zip|tar|gz|tgz|xz|zst|7z|rar)$/i, FileArchive],
  [/\.(pdf|docx?|odt|md|txt)$/i, FileText],
  [/\.(mp4|mkv|mov|webm)$/i, FileVideo],
] as const;

function iconOf({ mediaType, name, folder }: FileEntry) {
  if (folder) return Folder;
  const byName = ICONS_BY_NAME.find(([ending]) => ending.test(name))?.[1];
  return ICONS.get(mediaType.split('/')[0] ?? '') ?? byName ?? FileIcon;
}

/**
 * Returns whether the pool's mailbox is reachable and has at least a part of this file. Unlike `useView`, this hook
 * causes a render only when its result changes.
 */
function useIsInMailbox(poolId: Id, entryId: Id | undefined): boolean {
  const { rockpool } = useServices();
  return useSyncExternalStore(rockpool.subscribe, () => {
    if (entryId === undefined) return false;
    const { ownPool, pools } = rockpool.view();
    const { listed, error } = [ownPool, ...pools].find((it) => it?.id === poolId)?.mailbox ?? {};
    return error !== 'down' && listed?.includes(entryId) === true;
  });
}

export function FileCard({ entry, poolId }: { readonly entry: FileEntry; readonly poolId: Id }) {
  const action = useAction();
  const { transfer } = entry;
  const isInMailbox = useIsInMailbox(poolId, transfer.state === 'complete' ? undefined : entry.id);
  const inBackup = useFileFromBackup(poolId, entry);
  const note = hintWords(entry, isInMailbox, inBackup);
  const words = transferWords(entry, isInMailbox);
  const name = fileName(entry);
  const Icon = iconOf(entry);
  return (
    <article className="file-card" aria-label={t(entry.folder ? 'folder' : 'file', { name })}>
      {playsInCard(entry) && <AudioPlayer entry={entry} poolId={poolId} />}
      <div className="file-card-row">
        <Icon aria-hidden="true" className="file-card-icon" />
        <div className="file-card-words">
          <p className="file-card-name">{name}</p>
          <p className="soft small">
            {factWords(entry)}
            {factWords(entry) && words && ' · '}
            <span data-state={transfer.state}>
              {transfer.state === 'receiving' ? <Phrases text={words} /> : words}
            </span>
          </p>
        </div>
        <NextStepButton entry={entry} poolId={poolId} action={action} />
      </div>
      {(transfer.state === 'receiving' || transfer.isPaused) && (
        <ProgressBar
          label={t(transfer.isPaused ? 'progress' : 'receiving', { name })}
          value={transfer.bytesHeld}
          max={Math.max(1, entry.size)}
        />
      )}
      {note !== undefined && <p className="soft small">{note}</p>}
      <div className="file-card-more">
        <ViewButton entry={entry} />
        {transfer.isOriginalLost && <AllowOriginal entry={entry} poolId={poolId} action={action} />}
        {entry.folder && transfer.state !== 'complete' && !transfer.isOriginalLost && (
          <Button variant="quiet" onClick={() => showFolder(entry)}>
            {t('showFiles')}
          </Button>
        )}
        {(transfer.failure === 'STORE_FULL' || action.error?.code === 'STORE_FULL') && (
          <Button variant="quiet" onClick={() => openDialog('storage')}>
            {t('freeSpace')}
          </Button>
        )}
      </div>
      {action.error !== undefined && <Failure error={action.error} />}
    </article>
  );
}

/**
 * A sent file may be served from its original on the person's disk. After a restart, the browser needs the person's
 * permission to read the original again, and this button asks for it.
 */
function AllowOriginal(props: {
  readonly entry: FileEntry;
  readonly poolId: Id;
  readonly action: ActionState;
}) {
  const { rockpool } = useServices();
  const { entry, poolId, action } = props;
  const [question, setQuestion] = useState<{ readonly ask: (() => Promise<void>) | undefined }>();
  useEffect(() => {
    void readPermissionPrompt(entry.size).then((ask) => setQuestion({ ask }));
  }, [entry.size]);
  const ask = question?.ask;
  if (ask === undefined) return null;
  // Opening the file makes the engine look for the original.
  const allow = () => ask().then(() => rockpool.openFile(poolId, entry.id));
  return (
    <Button variant="quiet" busy={action.busy} onClick={() => action.run(allow)}>
      {t('allowOriginal')}
    </Button>
  );
}

export const STEP_ICONS = {
  save: Download,
  open: FolderOpen,
  download: CloudDownload,
  pause: Pause,
  continue: CloudDownload,
  retry: RotateCw,
};

export function showFolder({ id }: FileEntry): void {
  openDialog(`folder/${id}`);
}

/** One button element serves for download, pause, retry and save, so that it keeps the focus as its action changes. */
function NextStepButton(props: {
  readonly entry: FileEntry;
  readonly poolId: Id;
  readonly action: ActionState;
}) {
  const { entry, poolId, action } = props;
  const services = useServices();
  const step = nextStep(entry);
  const Icon = STEP_ICONS[step];
  const download = () => {
    if (step === 'save') return saveToDisk(services, poolId, entry);
    return services.rockpool[step === 'pause' ? 'pauseFile' : 'fetchFile'](poolId, entry.id);
  };
  return (
    <Button
      icon={<Icon aria-hidden="true" />}
      busy={action.busy}
      aria-label={t(`named.${step}`, { name: fileName(entry) })}
      title={t(`step.${step}`)}
      onClick={() => (step === 'open' ? showFolder(entry) : action.run(download))}
    >
      {t(`step.${step}`)}
    </Button>
  );
}
