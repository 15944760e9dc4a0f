// The dialog step that exports all of a person's data as a ZIP file, and imports such an export.

import type { ActionResult, ArchivedFile, Export } from '@rockpool/client-core';
import { useEffect, useRef, useState } from 'react';
import english from '../../../messages/en/archive.json' with { type: 'json' };
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { texts } from '../../platform/language/texts.ts';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { pageError } from '../../ui/own-error.ts';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import { Step } from '../../ui/step.tsx';
import { useAction } from '../../ui/use-action.ts';
import { bytesInWords } from '../../ui/words.ts';
import { saveZip, zipFile } from '../files/save-zip.ts';
import { streamReader } from '../files/stream-reader.ts';
import { importInWords } from './import-in-words.ts';
import { WindowArchive } from './window-archive.tsx';

const t = texts('archive', english);

export function Archive({ onEnd }: { readonly onEnd: () => void }) {
  return (
    <Step>
      {isAgentWindow ? (
        <WindowArchive />
      ) : (
        <>
          <ExportPart />
          <ImportPart />
        </>
      )}
      <div className="dialog-actions">
        <Button onClick={onEnd}>{t('back')}</Button>
      </div>
    </Step>
  );
}

function ExportPart() {
  const services = useServices();
  const { rockpool } = services;
  const { busy, error, run } = useAction();
  const [exported, setExported] = useState<Export>();
  const [bytes, setBytes] = useState(0);
  const [isSaved, setIsSaved] = useState(false);
  const cancel = useRef(new AbortController());
  useEffect(() => {
    void rockpool.exportPools().then((result) => result.ok && setExported(result.value));
    return () => cancel.current.abort();
  }, [rockpool]);
  const save = async (it: Export) => {
    cancel.current = new AbortController();
    setBytes(0);
    setIsSaved(false);
    const { signal } = cancel.current;
    const zip = { ...it, name: `rockpool-${new Date().toISOString().slice(0, 10)}.zip` };
    const saved = await run(() => saveZip(services, zip, { signal, onBytes: setBytes }));
    setIsSaved(saved.ok && saved.value !== undefined);
  };
  return (
    <section className="dialog-choice">
      <h3 data-first tabIndex={-1}>
        {t('exportTitle')}
      </h3>
      <p className="soft small">{t('exportLead')}</p>
      {busy && exported !== undefined && (
        <ProgressBar
          label={t('exporting')}
          value={Math.min(bytes, exported.bytes)}
          max={exported.bytes}
        />
      )}
      {busy ? (
        <Button onClick={() => cancel.current.abort()}>{t('cancel')}</Button>
      ) : (
        <Button
          variant="primary"
          disabled={exported === undefined}
          onClick={() => exported && save(exported)}
        >
          {exported === undefined
            ? t('export')
            : t('exportSize', { size: bytesInWords(exported.bytes) })}
        </Button>
      )}
      <p role="status">{isSaved && t('saved')}</p>
      {error !== undefined && <Failure error={error} />}
    </section>
  );
}

function ImportPart() {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [progress, setProgress] = useState({ bytes: 0, size: 1 });
  const [done, setDone] = useState('');
  const start = async (files: readonly File[]) => {
    setDone('');
    const imported = await run(async () => {
      const archived = await archivedFiles(files);
      if (!archived.ok) return archived;
      const size = archived.value.reduce((sum, file) => sum + file.size, 0);
      return rockpool.importPools(archived.value, (bytes) => setProgress({ bytes, size }));
    });
    if (imported.ok) setDone(importInWords(imported.value));
  };
  return (
    <section className="dialog-choice">
      <h3>{t('importTitle')}</h3>
      <p className="soft small">{t('importLead')}</p>
      {busy ? (
        <ProgressBar label={t('importing')} value={progress.bytes} max={progress.size} />
      ) : (
        <div className="dialog-actions">
          <PickButton label={t('importZip')} accept=".zip" onPick={start} />
          <PickButton label={t('importFolder')} isFolder onPick={start} />
        </div>
      )}
      <p role="status">{done}</p>
      {error !== undefined && <Failure error={error} />}
    </section>
  );
}

function PickButton(props: {
  readonly label: string;
  readonly accept?: string;
  readonly isFolder?: boolean;
  readonly onPick: (files: readonly File[]) => void;
}) {
  const input = useRef<HTMLInputElement>(null);
  return (
    <>
      <input
        ref={input}
        type="file"
        hidden
        aria-label={props.label}
        accept={props.accept}
        {...(props.isFolder ? { webkitdirectory: '' } : {})}
        onChange={({ currentTarget }) => {
          const files = [...(currentTarget.files ?? [])];
          currentTarget.value = '';
          if (files.length > 0) props.onPick(files);
        }}
      />
      <Button onClick={() => input.current?.click()}>{props.label}</Button>
    </>
  );
}

/** Returns the files to import: the contents of a picked ZIP file, or the files of a picked folder. */
async function archivedFiles(
  files: readonly File[],
): Promise<ActionResult<readonly ArchivedFile[]>> {
  const [first] = files;
  if (first !== undefined && first.webkitRelativePath === '') {
    const { readZip } = await zipFile.load();
    return readZip(first).then(
      (value) => ({ ok: true, value }),
      () => notZip,
    );
  }
  const value = files.map((file): ArchivedFile => {
    const open = async () => streamReader(file.stream());
    return { path: file.webkitRelativePath, size: file.size, open };
  });
  return { ok: true, value };
}

const notZip: ActionResult<never> = {
  ok: false,
  error: pageError(t, 'notZip', 'IMPORT_NOTHING'),
};
