// The controls for whether a shared folder is included in the pool backup: a switch when the folder is first shared, a
// question for an older folder without that choice, and a switch in the folder's settings.

import type { FolderRequests } from '@rockpool/client-core/window';
import { useEffect, useState } from 'react';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Switch } from '../../ui/switch.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { useAgent } from '../window/agent-work.ts';
import { FolderNotice, usePool } from './parts.tsx';
import type { ScreenProps } from './screen.ts';
import { t } from './state-words.ts';
import { useRequest } from './use-agent.tsx';

type Measured = {
  readonly poolId: string;
  readonly folder?: string;
  readonly choice?: string | undefined;
  readonly obeysGitignore?: boolean;
};
type BackupFit = ReturnType<FolderRequests['backupFit']>['fit'];

/**
 * Returns the folder's size and the backup's free space. The result is undefined until the agent has measured the
 * folder, or if the servers do not report their free space.
 */
function useBackupFit({ poolId, folder, choice, obeysGitignore = false }: Measured): BackupFit {
  const ask = useAgent();
  const [fit, setFit] = useState<BackupFit>();
  useEffect(() => {
    let isWanted = true;
    setFit(undefined);
    // A failure is ignored. If the folder turns out to be too large for the backup, its status says so later.
    void ask('backupFit', {
      poolId,
      obeysGitignore,
      ...(folder && { folder }),
      ...(choice && { choice }),
    }).then((it) => {
      if (isWanted && it.ok) setFit(it.value.fit);
    });
    return () => {
      isWanted = false;
    };
  }, [ask, poolId, folder, choice, obeysGitignore]);
  return fit;
}

function fitInWords({ bytes, roomBytes: spaceBytes }: NonNullable<BackupFit>): string {
  const sizes = { size: bytesInWords(bytes), room: bytesInWords(spaceBytes) };
  return t(bytes === 0 ? 'room' : bytes <= spaceBytes ? 'fits' : 'fitsNot', sizes);
}

function FitNotice(props: Measured) {
  const fit = useBackupFit(props);
  return (
    <div role="status" className="synced-status">
      {fit && fit.bytes > fit.roomBytes && <Caution>{fitInWords(fit)}</Caution>}
      {fit && fit.bytes <= fit.roomBytes && <p className="soft small">{fitInWords(fit)}</p>}
    </div>
  );
}

export function NewBackupSwitch(
  props: Measured & {
    readonly isOn: boolean;
    readonly busy: boolean;
    readonly onChange: (isOn: boolean) => void;
  },
) {
  if (!usePool(props.poolId)?.backup?.isOn) return <p className="soft small">{t('noBackup')}</p>;
  return (
    <div>
      <Switch label={t('switch')} {...props}>
        {t(props.isOn ? 'switch.on' : 'switch.off')}
      </Switch>
      {props.isOn && <FitNotice {...props} />}
    </div>
  );
}

export function BackupSwitch({ folder }: Pick<ScreenProps, 'folder'>) {
  const { id, poolId, isBackedUp = false, here } = folder;
  const { request, busy, failure } = useRequest();
  if (here.backupChoice === 'notTheirs') return <p>{t('sharerDecides')}</p>;
  if (here.backupChoice === undefined) return <p>{t(isBackedUp ? 'inBackup' : 'switch.off')}</p>;
  const set = (isOn: boolean) => request('setFolderBackedUp', { folder: id, isBackedUp: isOn });
  return (
    <div>
      <Switch label={t('switch')} isOn={isBackedUp} busy={busy} onChange={set}>
        {isBackedUp ? `${t('switch.on')} ${t('switch.ending')}` : t('switch.off')}
      </Switch>
      {!isBackedUp && <FitNotice poolId={poolId} folder={id} />}
      {failure}
    </div>
  );
}

/**
 * Asks whether to back up the folder, which keeps syncing meanwhile. Either answer is stored as a record of the pool,
 * so that the person's other computers do not ask again.
 */
export function BackupQuestion({ folder: { id, poolId } }: Pick<ScreenProps, 'folder'>) {
  const { request, busy, failure } = useRequest();
  const fit = useBackupFit({ poolId, folder: id });
  const answer = (isBackedUp: boolean) => request('setFolderBackedUp', { folder: id, isBackedUp });
  return (
    <>
      <FolderNotice
        text={[t('question'), t('switch.on'), fit && fitInWords(fit)].filter(Boolean).join(' ')}
      >
        <Button variant="primary" busy={busy} onClick={() => answer(true)}>
          {t('switch')}
        </Button>
        <Button busy={busy} onClick={() => answer(false)}>
          {t('question.no')}
        </Button>
      </FolderNotice>
      {failure}
    </>
  );
}
