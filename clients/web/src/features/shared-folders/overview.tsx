// The first screen of a shared folder: its state, anything that needs the person's attention, and its tabs.

import { FolderOpen, History, Pause, Play } from 'lucide-react';
import { useCallback } from 'react';
import { openDialog } from '../../platform/place/use-place.ts';
import { Button } from '../../ui/button.tsx';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import { usePolled } from '../../ui/use-polled.ts';
import { bytesInWords } from '../../ui/words.ts';
import { useAgent } from '../window/agent-work.ts';
import { BackupQuestion } from './backup-choice.tsx';
import { StateIcon } from './folder-list.tsx';
import { FolderNotice, usePoolName } from './parts.tsx';
import { Question } from './questions.tsx';
import type { ScreenProps } from './screen.ts';
import { obstacleInWords, t as ofState, stateInWords } from './state-words.ts';
import { type BrowsingProps, Tabs } from './tabs.tsx';
import { t } from './texts.ts';
import { useRequest } from './use-agent.tsx';
import { facts, loosenedInWords } from './words.ts';

const RUNNING = ['upToDate', 'waiting', 'alone', 'working', 'incomplete'];

export function Overview(props: ScreenProps & BrowsingProps) {
  const { folder, show } = props;
  const { id, state, here } = folder;
  const ask = useAgent();
  const { value: details, refresh } = usePolled(
    useCallback(() => ask('folderDetails', { folder: id }), [ask, id]),
  );
  const { request, failure } = useRequest();
  const [isRunning, isPaused] = [RUNNING.includes(state), state === 'paused'];
  const told = isRunning ? details?.toldBefore : undefined;
  const obstacle = obstacleInWords(folder);
  const size = t('size', { count: here.files, size: bytesInWords(here.bytes) });
  return (
    <>
      <div className="synced-state">
        <StateIcon folder={folder} />
        <p className="synced-words" data-first tabIndex={-1}>
          <strong>{stateInWords(folder)}</strong>
          <span className="soft small">
            {facts(
              usePoolName(folder.poolId),
              size,
              folder.isBackedUp && ofState('kept'),
              here.isReadOnly && t('readOnly'),
            )}
          </span>
        </p>
      </div>
      {state === 'working' && here.neededBytes > 0 && (
        <ProgressBar
          label={t('progress')}
          value={here.bytes + here.arrivedBytes}
          max={here.bytes + here.neededBytes}
        />
      )}
      {isRunning && folder.overall !== 'upToDate' && <PausedNotice />}
      {obstacle && <FolderNotice text={obstacle} />}
      <Question {...{ folder, show, details }} />
      {here.backupChoice === 'asked' && !here.question && <BackupQuestion folder={folder} />}
      {state === 'noPool' && <FolderNotice text={t('noPool')} />}
      {here.needsUpdate && <FolderNotice text={t('needsUpdate')} />}
      {here.needsWriter && <FolderNotice text={t('needsWriter')} />}
      {here.needsSender && <FolderNotice text={t('needsSender')} />}
      {here.hasOtherTool && <FolderNotice text={t('otherTool')} />}
      {here.loosened && (
        <FolderNotice text={loosenedInWords(here.loosened)}>
          <Button onClick={() => request('confirmFolderRules', { folder: id })}>
            {t('loosened.confirm')}
          </Button>
        </FolderNotice>
      )}
      {told && (
        <FolderNotice text={t('toldBefore', { count: told.files })}>
          <Button onClick={() => show({ name: 'rewind', timeMs: told.sinceMs - 1 })}>
            {t('undoThat')}
          </Button>
        </FolderNotice>
      )}
      {here.conflicts > 0 && (
        <FolderNotice text={t('hasConflicts', { count: here.conflicts })}>
          <Button onClick={() => show({ name: 'conflicts' })}>{t('settle')}</Button>
        </FolderNotice>
      )}
      {here.problems > 0 && state !== 'working' && (
        <FolderNotice text={t('hasProblems', { count: here.problems })}>
          <Button onClick={() => show({ name: 'problems' })}>{t('seeWhy')}</Button>
        </FolderNotice>
      )}
      <div className="synced-actions">
        {state !== 'missing' && (
          <Button
            icon={<FolderOpen aria-hidden="true" />}
            onClick={() => request('showFolder', { folder: id })}
          >
            {t('openFolder')}
          </Button>
        )}
        {isRunning && !here.isReadOnly && (
          <Button icon={<History aria-hidden="true" />} onClick={() => show({ name: 'rewind' })}>
            {t('screen.rewind')}
          </Button>
        )}
        {(isRunning || isPaused) && (
          <Button
            icon={isPaused ? <Play aria-hidden="true" /> : <Pause aria-hidden="true" />}
            onClick={() => request('pauseFolder', { folder: id, isPaused: !isPaused })}
          >
            {t(isPaused ? 'resume' : 'pause')}
          </Button>
        )}
      </div>
      {failure}
      <Tabs {...props} details={details} refreshDetails={refresh} />
    </>
  );
}

/** Says that transfers are paused, because the folder would otherwise seem to be stuck for no reason. */
function PausedNotice() {
  const ask = useAgent();
  const pause = usePolled(useCallback(() => ask('limits', { changes: {} }), [ask])).value?.pause;
  return (
    pause !== undefined && (
      <FolderNotice text={t('heldBack', { pause })}>
        {pause !== 'tray' && <Button onClick={() => openDialog('limits')}>{t('limits')}</Button>}
      </FolderNotice>
    )
  );
}
