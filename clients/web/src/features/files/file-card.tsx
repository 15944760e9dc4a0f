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
} from 'lucide-react';
import { useServices } from '../../services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { Phrases } from '../../ui/phrases.tsx';
import { useAction } from '../../ui/use-action.ts';
import { bytesInWords } from '../../ui/words.ts';
import { AudioPlayer } from '../voice/audio-player.tsx';
import { isPlayable } from '../voice/track.ts';
import { ImagePreview } from './image-preview.tsx';
import { ProgressBar } from './progress-bar.tsx';
import { saveToDisk } from './save-to-disk.ts';
import { t } from './texts.ts';
import { pathWords, transferWords } from './transfer-words.ts';
import './file-card.css';

const ICONS = new Map([
  ['audio', FileAudio],
  ['image', FileImage],
  ['text', FileText],
  ['video', FileVideo],
]);

/** For files whose media type says nothing of their kind. */
const ICONS_BY_NAME = [
  [/\.(zip|tar|gz|tgz|xz|zst|7z|rar)$/i, FileArchive],
  [/\.(pdf|docx?|odt|md|txt)$/i, FileText],
  [/\.(mp4|mkv|mov|webm)$/i, FileVideo],
] as const;

function iconOf({ mediaType, name }: FileEntry) {
  const byName = ICONS_BY_NAME.find(([ending]) => ending.test(name))?.[1];
  return ICONS.get(mediaType.split('/')[0] ?? '') ?? byName ?? FileIcon;
}

export function FileCard({ entry, poolId }: { readonly entry: FileEntry; readonly poolId: Id }) {
  const services = useServices();
  const { busy, error, run } = useAction();
  const { transfer } = entry;
  // Not `useView`, which would render every card again with each change.
  const here = services.rockpool.view().me?.devices.find(({ isThis }) => isThis);
  const path = pathWords(entry, poolId === entry.author.userId, here?.deviceId);
  const Icon = iconOf(entry);
  return (
    <article className="file-card" aria-label={t('file', { name: entry.name })}>
      {transfer.state === 'complete' && <ImagePreview entry={entry} poolId={poolId} />}
      {transfer.state === 'complete' && isPlayable(entry) && (
        <AudioPlayer entry={entry} poolId={poolId} />
      )}
      <div className="file-card-row">
        <Icon aria-hidden="true" className="file-card-icon" />
        <div className="file-card-words">
          <p className="file-card-name">{entry.name}</p>
          <p className="soft small">
            {transfer.state !== 'receiving' && `${bytesInWords(entry.size)} · `}
            <span data-state={transfer.state}>
              {transfer.state === 'receiving' ? (
                <Phrases text={transferWords(entry)} />
              ) : (
                transferWords(entry)
              )}
            </span>
          </p>
        </div>
        {transfer.state === 'complete' && (
          <Button
            icon={<Download aria-hidden="true" />}
            busy={busy}
            aria-label={t('saveNamed', { name: entry.name })}
            onClick={() => run(() => saveToDisk(services, poolId, entry))}
          >
            {t('save')}
          </Button>
        )}
        {(transfer.state === 'failed' || (transfer.state === 'waiting' && !transfer.queued)) && (
          <Button
            className="file-card-fetch"
            icon={<CloudDownload aria-hidden="true" />}
            busy={busy}
            aria-label={t('fetchNamed', { name: entry.name })}
            onClick={() => run(() => services.rockpool.fetchFile(poolId, entry.id))}
          >
            {t('fetch')}
          </Button>
        )}
      </div>
      {transfer.state === 'receiving' && (
        <ProgressBar
          label={t('receiving', { name: entry.name })}
          value={transfer.bytesHeld}
          max={Math.max(1, entry.size)}
        />
      )}
      {path !== undefined && (
        <p className="file-card-path small">
          <Phrases text={path} />
        </p>
      )}
      {error !== undefined && <Failure error={error} />}
    </article>
  );
}
