// Export and import in a window of the desktop app, where the agent writes and reads a directory.

import type { Chosen } from '@rockpool/client-core/window';
import { type ReactNode, useState } from 'react';
import english from '../../../messages/en/archive.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import { useAgent, useAgentWork } from '../window/agent-work.ts';
import { Saved } from '../window/saved-banner.tsx';
import { importInWords } from './import-in-words.ts';

const t = texts('archive', english);

export function WindowArchive() {
  const askAgent = useAgent();
  const [exporting, importing] = [useAgentWork(), useAgentWork()];
  const [exported, setExported] = useState<Chosen>();
  const [report, setReport] = useState('');
  const exportAll = async () => {
    setExported(undefined);
    const done = await exporting.start((onProgress) => askAgent('exportAll', { onProgress }));
    if (done.ok) setExported(done.value);
  };
  const importAll = () =>
    importing.start(async (onProgress) => {
      setReport('');
      const chosen = await askAgent('choose', { kind: 'directory', title: t('importFolder') });
      const [directory] = chosen.ok ? chosen.value : [];
      if (directory === undefined) return chosen;
      const done = await askAgent('importAll', { id: directory.id, onProgress });
      if (done.ok) setReport(importInWords(done.value));
      return done.ok ? chosen : done;
    });
  return (
    <>
      <Part part="export" work={exporting} label={t('export')} onStart={exportAll}>
        {exported && <Saved saved={exported} />}
      </Part>
      <Part part="import" work={importing} label={t('importFolder')} onStart={importAll}>
        {report}
      </Part>
    </>
  );
}

function Part(props: {
  readonly part: 'export' | 'import';
  readonly work: ReturnType<typeof useAgentWork>;
  readonly label: string;
  readonly onStart: () => void;
  readonly children: ReactNode;
}) {
  const { part, work } = props;
  return (
    <section className="dialog-choice">
      <h3 data-first tabIndex={-1}>
        {t(`${part}Title`)}
      </h3>
      <p className="soft small">{t(`inWindow.${part}`)}</p>
      {work.progress && <ProgressBar label={t(`${part}ing`)} {...work.progress} />}
      <Button onClick={work.busy ? work.cancel : props.onStart}>
        {work.busy ? t('cancel') : props.label}
      </Button>
      <div role="status">{props.children}</div>
      {work.error && <Failure error={work.error} />}
    </section>
  );
}
