// The controls for the files that this computer does not store: files whose space was freed, and files that match its
// ignore rules.

import { IGNORE_RULES_CHARACTERS_MAX } from '@rockpool/client-core/window';
import { CloudDownload, Eraser } from 'lucide-react';
import { type FormEvent, useCallback, useEffect, useEffectEvent, useId, useState } from 'react';
import { Button } from '../../ui/button.tsx';
import { usePolled } from '../../ui/use-polled.ts';
import { bytesInWords } from '../../ui/words.ts';
import { useAgent } from '../window/agent-work.ts';
import { FolderNotice } from './parts.tsx';
import { OVERVIEW, type ScreenProps } from './screen.ts';
import { t } from './texts.ts';
import { type JoinedFolder, useRequest } from './use-agent.tsx';

/** The buttons that free the space of a file or directory, and download it again. */
export function Space({
  folder: { id },
  path,
}: {
  readonly folder: JoinedFolder;
  readonly path: string;
}) {
  const ask = useAgent();
  const read = useCallback(
    () => ask('folderSpace', { folder: id, ...(path && { path }) }),
    [ask, id, path],
  );
  const { value: space, refresh } = usePolled(read);
  const { request, busy, failure } = useRequest();
  const [keptFiles, setKeptFiles] = useState(0);
  const keep = async (isHere: boolean) => {
    const done = await request('keepInFolder', { folder: id, isHere, ...(path && { path }) });
    setKeptFiles(done.ok ? done.value.keptFiles : 0);
    await refresh();
  };
  if (space === undefined) return null;
  return (
    <>
      {failure}
      {keptFiles > 0 && <FolderNotice text={t('notFreed', { count: keptFiles })} />}
      <div className="synced-actions">
        {space.leftOut.files > 0 && (
          <Button
            icon={<CloudDownload aria-hidden="true" />}
            busy={busy}
            onClick={() => keep(true)}
          >
            {t('getHere', { size: bytesInWords(space.leftOut.bytes) })}
          </Button>
        )}
        {space.here.files > 0 && (
          <Button icon={<Eraser aria-hidden="true" />} busy={busy} onClick={() => keep(false)}>
            {t('free', { size: bytesInWords(space.here.bytes) })}
          </Button>
        )}
      </div>
    </>
  );
}

export function Ignoring({ folder, show }: ScreenProps) {
  const { request, busy, failure } = useRequest();
  const [text, setText] = useState<string>();
  const id = useId();
  const load = useEffectEvent(async () => {
    const read = await request('folderIgnoreRules', { folder: folder.id });
    if (read.ok) setText(read.value.text);
  });
  useEffect(() => void load(), []);
  const save = async (event: FormEvent) => {
    event.preventDefault();
    if (text === undefined) return;
    if ((await request('folderIgnoreRules', { folder: folder.id, text })).ok) show(OVERVIEW);
  };
  const isTooLong = (text?.length ?? 0) > IGNORE_RULES_CHARACTERS_MAX;
  return (
    <form className="dialog-form" onSubmit={save}>
      <div className="field">
        <label htmlFor={id}>{t('ignoring.label')}</label>
        <textarea
          {...{ id, rows: 8, dir: 'ltr', spellCheck: false, value: text ?? '' }}
          className="synced-rules"
          data-first
          readOnly={text === undefined}
          aria-describedby={`${id}-hint`}
          onChange={({ target }) => setText(target.value)}
        />
        <p id={`${id}-hint`} className={isTooLong ? 'field-wrong small' : 'soft small'}>
          {t(isTooLong ? 'ignoring.tooLong' : 'ignoring.hint')}
        </p>
      </div>
      {failure}
      <div className="dialog-actions">
        <Button variant="primary" type="submit" busy={busy || text === undefined || isTooLong}>
          {t('save')}
        </Button>
      </div>
    </form>
  );
}
