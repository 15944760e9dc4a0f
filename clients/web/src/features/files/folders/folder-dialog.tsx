// The dialog that lists the folder of a message, and saves the whole folder or single files.

import type { ActionResult, FileEntry, Id } from '@rockpool/client-core';
import { FileArchive, FolderDown } from 'lucide-react';
import { useEffect, useMemo, useRef, useState } from 'react';
import english from '../../../../messages/en/folders.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { useServices } from '../../../platform/services.ts';
import { canPickFolders } from '../../../shell/composer/pick-folder.ts';
import { Button } from '../../../ui/button.tsx';
import { Caution } from '../../../ui/caution.tsx';
import { Dialog } from '../../../ui/dialog.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { fileName } from '../../../ui/file-name.ts';
import { ProgressBar } from '../../../ui/progress-bar.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { useLeaveGuard } from '../../../ui/use-leave-guard.ts';
import { bytesInWords, listInWords } from '../../../ui/words.ts';
import { MemberList } from './member-list.tsx';
import { listReceivedFolder, type ReceivedMember } from './received-folder.ts';
import { type Received, saveAll, saveFileOfFolder } from './save-folder.ts';
import type { WrittenFolder } from './write-folder.ts';
import './folder-dialog.css';

const t = texts('folders', english);

const PATHS_NAMED_MAX = 3;

export function FolderDialog(props: {
  readonly poolId: Id;
  readonly entry: FileEntry;
  readonly onClose: () => void;
}) {
  const { rockpool } = useServices();
  const { poolId, entry } = props;
  const [listed, setListed] = useState<ActionResult<readonly ReceivedMember[]>>();
  useEffect(() => {
    if (listed === undefined) void listReceivedFolder(rockpool, poolId, entry.id).then(setListed);
  }, [rockpool, poolId, entry.id, listed]);
  const hasSource = entry.transfer.state === 'complete' || entry.transfer.peopleOnline;
  return (
    <Dialog title={fileName(entry)} onClose={props.onClose}>
      {listed === undefined && <p role="status">{t(hasSource ? 'opening' : 'awaitsSource')}</p>}
      {listed?.ok === false && (
        <>
          <Failure error={listed.error} />
          <div className="dialog-actions">
            <Button onClick={() => setListed(undefined)}>{t('tryAgain')}</Button>
          </div>
        </>
      )}
      {listed?.ok && <Content poolId={poolId} entry={entry} members={listed.value} />}
    </Dialog>
  );
}

function Content(received: Received) {
  const { entry, members } = received;
  const { busy, error, saved, progress, save, cancel } = useSaving(received);
  const { count, size, renamed } = useMemo(() => factsOf(members), [members]);
  return (
    <>
      <p className="soft">
        {t('summary', { count, size: bytesInWords(size) })}
        {entry.transfer.state !== 'complete' && ` · ${t('notComplete')}`}
      </p>
      <MemberList members={members} onSave={save} />
      {renamed.length > 0 && (
        <Caution>{t('renamed', { count: renamed.length, paths: someInWords(renamed) })}</Caution>
      )}
      {progress !== undefined && (
        <ProgressBar label={t('saving')} value={progress} max={Math.max(1, size)} />
      )}
      <p role="status" className="folder-status">
        {busy ? t('savingHint') : saved && t('saved', { name: saved.name })}
      </p>
      {saved !== undefined && saved.refused.length > 0 && (
        <Failure
          error={{
            message: t('refused', { paths: someInWords(saved.refused) }),
            remedy: t('useZip'),
          }}
        />
      )}
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        {progress !== undefined && <Button onClick={cancel}>{t('cancel')}</Button>}
        <Button
          variant={canPickFolders() ? 'plain' : 'primary'}
          icon={<FileArchive aria-hidden="true" />}
          busy={busy}
          onClick={() => save('zip')}
        >
          {t('saveZip')}
        </Button>
        {canPickFolders() && (
          <Button
            variant="primary"
            icon={<FolderDown aria-hidden="true" />}
            busy={busy}
            onClick={() => save('folder')}
          >
            {t('saveFolder')}
          </Button>
        )}
      </div>
    </>
  );
}

/** Only one save runs at a time. Closing the dialog cancels the saving of the whole folder. */
function useSaving(received: Received) {
  const services = useServices();
  const { busy, error, run } = useAction();
  const [saved, setSaved] = useState<WrittenFolder>();
  const [progress, setProgress] = useState<number>();
  const running = useRef<AbortController>(undefined);
  const cancel = () => running.current?.abort();
  useEffect(() => () => running.current?.abort(), []);
  useLeaveGuard(busy);
  const save = async (what: 'folder' | 'zip' | ReceivedMember) => {
    if (busy) return;
    running.current = new AbortController();
    const { signal } = running.current;
    setSaved(undefined);
    if (typeof what === 'string') setProgress(0);
    const result = await run(() =>
      typeof what === 'string'
        ? saveAll(services, received, { as: what, signal, onBytes: setProgress })
        : saveFileOfFolder(services, received, what),
    );
    setProgress(undefined);
    if (result.ok) setSaved(result.value);
  };
  return { busy, error, saved, progress, save, cancel };
}

function factsOf(members: readonly ReceivedMember[]) {
  return {
    count: members.filter(({ kind }) => kind !== 'folder').length,
    size: members.reduce((sum, { size }) => sum + size, 0),
    renamed: members.filter(({ isRenamed }) => isRenamed).map(({ shownPath }) => shownPath),
  };
}

function someInWords(paths: readonly string[]): string {
  const more = paths.length - PATHS_NAMED_MAX;
  const named = paths.slice(0, PATHS_NAMED_MAX);
  return listInWords(more > 0 ? [...named, t('more', { count: more })] : named);
}
