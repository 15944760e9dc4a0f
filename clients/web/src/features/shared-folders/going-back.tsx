// The screens that restore a deleted file, an earlier version of a file, or a whole shared folder as it was at some
// time.

import type { RestoredFiles } from '@rockpool/client-core/window';
import { Clock, File, FileMinus, FilePlus, FileX, Folder, FolderOpen } from 'lucide-react';
import { type FormEvent, useEffect, useEffectEvent, useState } from 'react';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { Step } from '../../ui/step.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { Lead, List, Outcome, Row } from './parts.tsx';
import { OVERVIEW, type ScreenProps } from './screen.ts';
import { Space } from './space.tsx';
import { t } from './texts.ts';
import { type JoinedFolder, useList, useRequest } from './use-agent.tsx';
import { authorInWords, errorOf, facts, nameOf, parentOf, whenInWords } from './words.ts';

const PLAN_ICONS = { restored: FilePlus, removed: FileMinus, unavailable: FileX };

/** `outcome` renders the result of the last attempt to restore. */
function useRestore(folder: JoinedFolder) {
  const { request, busy, failure } = useRequest();
  const [done, setDone] = useState<{ readonly name: string; readonly files: RestoredFiles }>();
  const restore = async (what: { readonly path: string; readonly hash?: string }) => {
    setDone(undefined);
    const answer = await request('restoreInFolder', { folder: folder.id, ...what });
    if (answer.ok) setDone({ name: nameOf(what.path), files: answer.value });
  };
  const isLacking = done !== undefined && done.files.unavailable > 0;
  const outcome = (
    <div className="synced-answer">
      {failure}
      {isLacking && <Failure error={errorOf('SHARED_PATH_UNKNOWN')} />}
      {done && !isLacking && (
        <Outcome text={t('isBack', { name: done.name, count: done.files.restored })} />
      )}
    </div>
  );
  return { restore, busy, outcome };
}

export function Deleted({
  folder,
  words,
}: {
  readonly folder: JoinedFolder;
  readonly words: string;
}) {
  const listed = useList('folderDeleted', folder, { words });
  const { restore, busy, outcome } = useRestore(folder);
  return (
    <>
      {outcome}
      <List label={t('tab.deleted')} listed={listed} empty={t(words ? 'noMatch' : 'noDeleted')}>
        {(row) => {
          const { path, files, timeMs, isGone } = row;
          const name = nameOf(path);
          const count = files !== undefined && t('fileCount', { count: files });
          return (
            <Row
              key={path}
              icon={count ? <Folder aria-hidden="true" /> : <File aria-hidden="true" />}
              name={name}
              facts={facts(
                isGone && t('versionGone'),
                count,
                authorInWords(row),
                whenInWords(timeMs),
                parentOf(path),
              )}
            >
              {!isGone && !folder.here.isReadOnly && (
                <Button
                  aria-label={t('bringBackNamed', { name })}
                  busy={busy}
                  onClick={() => restore({ path })}
                >
                  {t('bringBack')}
                </Button>
              )}
            </Row>
          );
        }}
      </List>
      <p className="soft small">{t(folder.here.isReadOnly ? 'writersRestore' : 'whereKept')}</p>
    </>
  );
}

export function Versions({ folder, path }: ScreenProps & { readonly path: string }) {
  const listed = useList('folderVersions', folder, { path });
  const { restore, busy, outcome } = useRestore(folder);
  const { request, failure } = useRequest();
  return (
    <>
      <div className="synced-directory">
        <h3 data-first tabIndex={-1}>
          <bdi>{path}</bdi>
        </h3>
        <Button
          variant="quiet"
          icon={<FolderOpen aria-hidden="true" />}
          onClick={() => request('showFolder', { folder: folder.id, path })}
        >
          {t('showInFolder')}
        </Button>
      </div>
      {failure}
      {outcome}
      <Space folder={folder} path={path} />
      <List label={t('screen.versions')} listed={listed} empty={t('noVersions')}>
        {(version) => {
          const { hash, size, isCurrent, isGone, timeMs } = version;
          const time = whenInWords(timeMs);
          return (
            <Row
              key={hash}
              icon={<Clock aria-hidden="true" data-tone={isCurrent ? 'good' : undefined} />}
              name={time}
              facts={facts(
                isCurrent && t('current'),
                isGone && t('versionGone'),
                authorInWords(version),
                bytesInWords(size),
              )}
            >
              {!isCurrent && !isGone && !folder.here.isReadOnly && (
                <Button
                  aria-label={t('bringBackVersion', { time })}
                  busy={busy}
                  onClick={() => restore({ path, hash })}
                >
                  {t('bringBack')}
                </Button>
              )}
            </Row>
          );
        }}
      </List>
      <p className="soft small">{t(folder.here.isReadOnly ? 'writersRestore' : 'whereKept')}</p>
    </>
  );
}

export function Rewind({
  timeMs,
  ...props
}: ScreenProps & { readonly timeMs: number | undefined }) {
  return (
    <Step key={timeMs}>
      {timeMs === undefined ? (
        <RewindTimePicker {...props} />
      ) : (
        <RewindPreview {...props} timeMs={timeMs} />
      )}
    </Step>
  );
}

function RewindTimePicker({ folder, show }: ScreenProps) {
  const listed = useList('folderMoments', folder);
  const [typed, setTyped] = useState('');
  const choose = (timeMs: number) => show({ name: 'rewind', timeMs: Math.max(0, timeMs) });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    choose(new Date(typed).getTime());
  };
  return (
    <>
      <Lead>{t('rewinding')}</Lead>
      <form className="synced-time" onSubmit={submit}>
        <TextField
          label={t('time')}
          type="datetime-local"
          max="9999-12-31T23:59"
          required
          value={typed}
          onChange={({ target }) => setTyped(target.value)}
        />
        <Button type="submit">{t('preview')}</Button>
      </form>
      <h3>{t('moments')}</h3>
      <List label={t('moments')} listed={listed} empty={t('noMoments')}>
        {(moment) => (
          <Row
            key={`${moment.timeMs} ${moment.path}`}
            icon={<Clock aria-hidden="true" />}
            name={t('moment', { name: nameOf(moment.path), others: moment.files - 1 })}
            facts={facts(authorInWords(moment), whenInWords(moment.timeMs))}
            onOpen={() => choose(moment.timeMs - 1)}
          />
        )}
      </List>
    </>
  );
}

/** Shows what rewinding the folder would change, and rewinds it on request. */
function RewindPreview({ folder, show, timeMs }: ScreenProps & { readonly timeMs: number }) {
  const { request, busy, failure } = useRequest();
  const [result, setResult] = useState<{
    readonly files: RestoredFiles;
    readonly isDone: boolean;
  }>();
  const run = async (isDryRun: boolean) => {
    const answer = await request('rewindFolder', { folder: folder.id, timeMs, isDryRun });
    if (answer.ok) setResult({ files: answer.value, isDone: !isDryRun });
  };
  const preview = useEffectEvent(() => run(true));
  useEffect(() => void preview(), []);
  const time = whenInWords(timeMs);
  const { restored = 0, removed = 0, unavailable = 0, first = [] } = result?.files ?? {};
  const lacking = unavailable > 0 && <Caution>{t('lacking', { count: unavailable })}</Caution>;
  if (result?.isDone) {
    return (
      <>
        <Outcome text={t('rewound', { restored, removed })} />
        {lacking}
        <div className="dialog-actions">
          <Button onClick={() => show(OVERVIEW)}>{t('done')}</Button>
        </div>
      </>
    );
  }
  const total = restored + removed + unavailable;
  const page = result && { rows: first, total };
  return (
    <>
      <Lead>{t('plan', { name: folder.name, time })}</Lead>
      {lacking}
      {failure}
      <div className="synced-actions">
        {restored + removed > 0 && (
          <Button variant="primary" busy={busy} onClick={() => run(false)}>
            {t('goBack', { count: restored + removed })}
          </Button>
        )}
        <Button onClick={() => show({ name: 'rewind' })}>{t('otherTime')}</Button>
      </div>
      {(page || !failure) && (
        <List
          label={t('planned')}
          listed={{ page, error: undefined, showMore: undefined }}
          empty={t('sameThen')}
        >
          {({ path, action }) => {
            const Icon = PLAN_ICONS[action];
            return (
              <Row
                key={path}
                icon={<Icon aria-hidden="true" />}
                name={nameOf(path)}
                facts={facts(t(`planned.${action}`), parentOf(path))}
              />
            );
          }}
        </List>
      )}
    </>
  );
}
