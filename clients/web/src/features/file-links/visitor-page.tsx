// The page on which a visitor downloads the file of a file link. The page needs no account, and starts no engine.

import {
  type ActionResult,
  type LinkedFile,
  openFileLink,
  safeFileName,
} from '@rockpool/client-core';
import { toHex } from '@rockpool/protocol';
import { Download } from 'lucide-react';
import { useEffect, useState } from 'react';
import english from '../../../messages/en/visitor.json' with { type: 'json' };
import { browserBlobs } from '../../platform/adapters/blobs.ts';
import { texts } from '../../platform/language/texts.ts';
import { logged } from '../../platform/log.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { pageError } from '../../ui/own-error.ts';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import { TranslationNotice } from '../../ui/translation-notice.tsx';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';
import { WelcomeFrame } from '../../ui/welcome-frame.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { receivedMembers } from '../files/folders/received-folder.ts';
import { zipOf } from '../files/folders/save-folder.ts';
import { saveContent, slicesOf } from '../files/save-to-disk.ts';
import { type SaveOptions, saveZip } from '../files/save-zip.ts';
import './visitor-page.css';

const t = texts('visitor', english);

const STALL_CHECK_MS = 500;
const INTERRUPTED = { ok: false, error: pageError(t, 'interrupted') } as const;

export function VisitorPage(props: {
  readonly platform: Parameters<typeof openFileLink>[0];
  readonly fragment: string;
}) {
  const { platform, fragment } = props;
  const [opened, setOpened] = useState<ActionResult<LinkedFile>>();
  useEffect(() => {
    if (opened === undefined) void openFileLink(platform, fragment).then(setOpened);
  }, [platform, fragment, opened]);
  if (opened?.ok) return <Offer file={opened.value} />;
  return (
    <WelcomeFrame title={t(opened ? 'failedTitle' : 'title')}>
      {opened ? <Failure error={opened.error} /> : <p role="status">{t('connecting')}</p>}
      {opened && <Button onClick={() => setOpened(undefined)}>{t('tryAgain')}</Button>}
    </WelcomeFrame>
  );
}

function useIsStalled(file: LinkedFile): boolean {
  const [isStalled, setIsStalled] = useState(false);
  useEffect(() => {
    const timer = setInterval(() => setIsStalled(file.isStalled()), STALL_CHECK_MS);
    return () => clearInterval(timer);
  }, [file]);
  return isStalled;
}

function Offer({ file }: { readonly file: LinkedFile }) {
  const [running, setRunning] = useState<AbortController>();
  const [bytes, setBytes] = useState(0);
  const [saved, setSaved] = useState<ActionResult<string | undefined>>();
  const isStalled = useIsStalled(file);
  useLeaveGuard(running !== undefined);
  useWakeLock(running !== undefined);

  async function download() {
    const controller = new AbortController();
    const options = { signal: controller.signal, onBytes: setBytes };
    setRunning(controller);
    setBytes(0);
    setSaved(undefined);
    const result =
      (await saveLinkedFile(file, options).catch(logged('A linked file was not saved.'))) ??
      INTERRUPTED;
    if (result.ok && result.value !== undefined) void file.finish();
    setRunning(undefined);
    if (result.ok || result.error.code === 'STORE_FULL') setSaved(result);
    else if (!options.signal.aborted) setSaved(INTERRUPTED);
  }

  const { folder } = file;
  const size = bytesInWords(file.size);
  const savedAs = saved?.ok ? saved.value : undefined;
  return (
    <WelcomeFrame title={t(folder ? 'folderTitle' : 'title')}>
      <div>
        <p className="visitor-file-name">
          <bdi>{safeFileName(folder?.name ?? file.name)}</bdi>
        </p>
        <p className="soft">{folder ? t('folderFacts', { files: folder.files, size }) : size}</p>
      </div>
      {running && <ProgressBar label={t('progress')} value={bytes} max={Math.max(1, file.size)} />}
      {running && <p className="soft small">{t('arrived', { part: bytesInWords(bytes), size })}</p>}
      <p role="status">
        {savedAs ? t('saved', { name: savedAs }) : t(running && isStalled ? 'stalled' : 'direct')}
      </p>
      {saved?.ok === false && <Failure error={saved.error} />}
      {savedAs === undefined && (
        <Button
          variant={running ? 'plain' : 'primary'}
          icon={!running && <Download aria-hidden="true" />}
          onClick={() => (running ? running.abort() : download())}
        >
          {t(running ? 'cancel' : 'download')}
        </Button>
      )}
      <p className="soft small">{t('caution')}</p>
      <TranslationNotice />
    </WelcomeFrame>
  );
}

/** A file larger than this is buffered in the browser's storage instead of in memory. */
const IN_MEMORY_BYTES_MAX = 200_000_000;
/** The temporary file is deleted after this time, when the browser has finished copying it as a download. */
const TEMP_FILE_LIFE_MS = 600_000;
/**
 * The name of the temporary file is stored under this key, so that a later visit can delete a file that a closed page
 * left behind.
 */
const TEMP_FILE_NAME_KEY = 'rockpool-linked-file';

type Spool = Parameters<typeof saveZip>[0]['blobs'];

/**
 * Saves a linked file where the person chooses or, if the browser has no save dialog, as a download once the file has
 * arrived. A folder becomes a ZIP file. Resolves to the saved name, or to undefined if the person cancelled.
 */
async function saveLinkedFile(
  file: LinkedFile,
  options: SaveOptions,
): Promise<ActionResult<string | undefined>> {
  const blobs = file.size <= IN_MEMORY_BYTES_MAX ? memorySpool() : storedSpool();
  if (file.folder) {
    const members = await receivedMembers(file);
    const name = safeFileName(file.folder.name);
    return members.ok
      ? saveZip({ blobs }, zipOf(name, file.size, members.value), options)
      : members;
  }
  const read = async (offset: number, length: number) => {
    options.signal.throwIfAborted();
    options.onBytes(offset);
    return file.read(offset, length);
  };
  const content = { name: safeFileName(file.name), size: file.size, read };
  return saveContent(content, async () => {
    const name = toHex(crypto.getRandomValues(new Uint8Array(16)));
    let offset = 0;
    for await (const slice of slicesOf(content)) {
      await blobs.write(name, offset, slice);
      offset += slice.length;
    }
    return blobs.asFile(name);
  });
}

/** Buffers a single file in memory. The file must be written sequentially from its beginning. */
function memorySpool(): Spool {
  const parts: Blob[] = [];
  return {
    write: async (_name, _offset, data) => void parts.push(new Blob([data.slice()])),
    asFile: async (name) => new File(parts, name),
  };
}

function storedSpool(): Spool {
  const blobs = browserBlobs();
  const remove = (name: string | null) =>
    name && blobs.remove(name).catch(logged('A temporary file was not deleted.'));
  return {
    async write(name, offset, data) {
      if (offset === 0) {
        await remove(localStorage.getItem(TEMP_FILE_NAME_KEY));
        localStorage.setItem(TEMP_FILE_NAME_KEY, name);
      }
      await blobs.write(name, offset, data);
    },
    asFile(name) {
      setTimeout(() => remove(name), TEMP_FILE_LIFE_MS);
      return blobs.asFile(name);
    },
  };
}
