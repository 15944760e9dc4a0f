// The page for somebody who has a link to a file. It needs no account, and starts no engine.

import {
  type ActionResult,
  type LinkedFile,
  openFileLink,
  safeFileName,
} from '@rockpool/client-core';
import { Download } from 'lucide-react';
import { useEffect, useState } from 'react';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { ownError } from '../../ui/own-error.ts';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';
import { WelcomeFrame } from '../../ui/welcome-frame.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { saveLinkedFile } from './save-linked-file.ts';
import { t } from './visitor-texts.ts';
import './visitor-page.css';

const STALL_CHECK_MS = 500;
const INTERRUPTED = { ok: false, error: ownError(t, 'interrupted') } as const;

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
    const result = await saveLinkedFile(file, options).catch(() => INTERRUPTED);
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
          look={running ? 'plain' : 'primary'}
          icon={!running && <Download aria-hidden="true" />}
          onClick={() => (running ? running.abort() : download())}
        >
          {t(running ? 'cancel' : 'download')}
        </Button>
      )}
      <p className="soft small">{t('caution')}</p>
    </WelcomeFrame>
  );
}
