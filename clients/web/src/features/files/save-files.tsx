// The dialogs that save a message's files, or pass them to the share sheet.

import type { ActionError, ActionResult, FileEntry, Id } from '@rockpool/client-core';
import type { AskAgent } from '@rockpool/client-core/window';
import { toCleanLine } from '@rockpool/protocol';
import { useEffect, useEffectEvent, useRef, useState } from 'react';
import { type AppServices, useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { timeInName } from '../../ui/file-name.ts';
import { failedUnexpectedly } from '../../ui/own-error.ts';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import { saveByAgent } from '../window/agent-work.ts';
import { namesInZip } from './names-in-zip.ts';
import { saveToDisk, slicesOf } from './save-to-disk.ts';
import { type SaveOptions, saveZip } from './save-zip.ts';
import { firstShareBatch, savesByShareSheet, shareFiles } from './share-files.ts';
import { t } from './texts.ts';

type PoolOf = (entryId: Id) => Id;

/**
 * Saves one file, or several as a ZIP file, as soon as the component is rendered. Closing the progress dialog cancels
 * the saving.
 */
export function SaveFiles(props: {
  readonly files: readonly FileEntry[];
  /** The pool's id or, if the files are from several pools, a function that returns each file's pool. */
  readonly poolId: Id | PoolOf;
  /** If true, the share sheet is tried before saving. */
  readonly isShared?: boolean;
  readonly onClose: () => void;
}) {
  const { files, poolId, onClose } = props;
  const services = useServices();
  const [bytes, setBytes] = useState<number>();
  const [error, setError] = useState<ActionError>();
  const saving = useRef<AbortController>(undefined);
  const save = useEffectEvent(async () => {
    if (saving.current !== undefined) return;
    saving.current = new AbortController();
    const options = { signal: saving.current.signal, onBytes: setBytes };
    const poolOf = typeof poolId === 'string' ? () => poolId : poolId;
    const bySheet = props.isShared || savesByShareSheet();
    const saved = await saveAll(services, poolOf, files, { ...options, bySheet }).catch(
      failedUnexpectedly,
    );
    if (saved.ok) onClose();
    else setError(saved.error);
  });
  useEffect(() => void save(), []);
  if (bytes === undefined && error === undefined) return null;
  const title = t(files.length === 1 ? 'step.save' : 'action.saveAll');
  const cancel = () => {
    saving.current?.abort();
    onClose();
  };
  return (
    <Dialog title={title} onClose={cancel}>
      {error !== undefined ? (
        <Failure error={error} />
      ) : (
        <ProgressBar label={title} value={bytes ?? 0} max={sizeOf(files)} />
      )}
    </Dialog>
  );
}

/** Shares the files in as many batches as the share sheet needs. Each batch needs its own tap. */
export function ShareFiles(props: {
  readonly files: readonly FileEntry[];
  readonly poolId: Id;
  readonly onClose: () => void;
}) {
  const { files, poolId, onClose } = props;
  const [{ done, isAsking }, setStep] = useState({ done: 0, isAsking: false });
  const next = firstShareBatch(files.slice(done));
  const end = done + next.length;
  const goOn = () => (end < files.length ? setStep({ done: end, isAsking: true }) : onClose());
  if (!isAsking) return <SaveFiles files={next} poolId={poolId} isShared onClose={goOn} />;
  return (
    <Dialog title={t('action.share')} onClose={onClose}>
      <p>{t('share.inParts', { rest: files.length - done, all: files.length })}</p>
      <div className="dialog-actions">
        <Button variant="primary" onClick={() => setStep({ done, isAsking: false })}>
          {t('share.next')}
        </Button>
      </div>
    </Dialog>
  );
}

async function saveAll(
  services: AppServices,
  poolOf: PoolOf,
  files: readonly FileEntry[],
  { bySheet, ...options }: SaveOptions & { readonly bySheet: boolean },
): Promise<ActionResult<unknown>> {
  const [first] = files;
  if (first === undefined) throw new Error('there is no file to save');
  if (services.askAgent) return saveEachByAgent(services.askAgent, poolOf, files, options);
  if (files.length === 1) return saveToDisk(services, poolOf(first.id), first, bySheet);
  if (bySheet && (await shareFiles(services, poolOf, files))) return { ok: true, value: undefined };
  const paths = namesInZip(files.map(({ name }) => name));
  const entries = files.map(({ id, timeMs }, at) => ({
    path: paths[at] ?? '',
    modifiedMs: timeMs,
    async *content() {
      const opened = await services.rockpool.openFile(poolOf(id), id);
      if (!opened.ok) throw new Error(opened.error.message);
      yield* slicesOf(opened.value);
    },
  }));
  const name = toCleanLine(`${t('albumName', { time: timeInName(new Date(first.timeMs)) })}.zip`);
  return saveZip(services, { name, bytes: sizeOf(files), files: entries }, options);
}

async function saveEachByAgent(
  askAgent: AskAgent,
  poolOf: PoolOf,
  files: readonly FileEntry[],
  { signal, onBytes }: SaveOptions,
): Promise<ActionResult<unknown>> {
  let before = 0;
  for (const { id: entryId, size } of files) {
    const progress = { signal, onBytes: (bytes: number) => onBytes(before + bytes) };
    const saved = await saveByAgent(askAgent, { poolId: poolOf(entryId), entryId }, progress);
    if (!saved.ok || signal.aborted) return saved;
    before += size;
  }
  return { ok: true, value: undefined };
}

function sizeOf(files: readonly FileEntry[]): number {
  return files.reduce((bytes, { size }) => bytes + size, 0);
}
