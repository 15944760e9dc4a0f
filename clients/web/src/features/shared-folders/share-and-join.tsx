// The two ways in which this computer gets a shared folder: sharing one and joining one. Both choose the directory in
// the same way.

import type {
  Chosen,
  FolderPlace,
  FolderRequests,
  FolderSummary,
} from '@rockpool/client-core/window';
import { FolderOpen } from 'lucide-react';
import { type FormEvent, useCallback, useEffect, useState } from 'react';
import { useView } from '../../platform/services.ts';
import type { DialogProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { TextField } from '../../ui/field.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { SelectField } from '../../ui/select-field.tsx';
import { Switch } from '../../ui/switch.tsx';
import { usePolled } from '../../ui/use-polled.ts';
import { bytesInWords, listInWords } from '../../ui/words.ts';
import { useAgent } from '../window/agent-work.ts';
import { NewBackupSwitch } from './backup-choice.tsx';
import { FolderNotice, Lead, usePool, usePoolName } from './parts.tsx';
import { t as ofState } from './state-words.ts';
import { t } from './texts.ts';
import { useFolders, useRequest } from './use-agent.tsx';
import { pathsInWords, writersInWords } from './words.ts';

/** The protocol does not allow a longer folder name. */
const NAME_BYTES_MAX = 100;
const PREVIEW_POLL_MS = 500;

type Found = ReturnType<FolderRequests['folderPlace']>;

/**
 * Asks the agent which directory a folder of this name would get. `found` is undefined until the agent has checked the
 * directory.
 */
function useFolderDirectory(name: string, obeysGitignore = false) {
  const ask = useAgent();
  const [place, setPlace] = useState<FolderPlace>({});
  const [answer, setAnswer] = useState<{ place: FolderPlace; name: string; found: Found }>();
  useEffect(() => {
    let isWanted = name !== '' || place.choice !== undefined;
    if (isWanted) {
      // A failure is ignored here. Sharing or joining will fail for the same reason, and show the error then.
      void ask('folderPlace', { ...place, name, obeysGitignore }).then((it) => {
        if (isWanted && it.ok) setAnswer({ place, name, found: it.value });
      });
    }
    return () => {
      isWanted = false;
    };
  }, [ask, place, name, obeysGitignore]);
  const isFor = answer?.place === place && (name !== '' || place.choice !== undefined);
  return { place, setPlace, found: isFor ? answer.found : undefined };
}

function DirectoryField(props: {
  readonly found: Found | undefined;
  readonly hint: string;
  readonly onChosen: (chosen: Chosen) => void;
}) {
  const { request, busy, failure } = useRequest();
  const choose = async () => {
    const chosen = await request('choose', { kind: 'directory', title: t('choose') });
    if (chosen.ok && chosen.value[0] !== undefined) props.onChosen(chosen.value[0]);
  };
  return (
    <div className="synced-place">
      <h3>{t('onThisComputer')}</h3>
      <p className="soft">{props.found ? <code>{props.found.directory}</code> : props.hint}</p>
      <Button data-first icon={<FolderOpen aria-hidden="true" />} busy={busy} onClick={choose}>
        {t('choose')}
      </Button>
      {failure}
    </div>
  );
}

function useHasAlwaysOn(poolId: string): boolean {
  const members = usePool(poolId)?.members ?? [];
  return members.some(({ devices }) => devices.some(({ kind }) => kind === 'anchor'));
}

/** Sets whether always-on devices store the folder. It is hidden while it is off and the pool has no such device. */
export function AlwaysOnCopySwitch(props: {
  readonly poolId: string;
  readonly isOn: boolean;
  readonly busy: boolean;
  readonly onChange: (isOn: boolean) => void;
}) {
  return (
    (useHasAlwaysOn(props.poolId) || props.isOn) && (
      <div>
        <Switch label={t('kept')} {...props}>
          {t(props.isOn ? 'kept.on' : 'kept.off')}
        </Switch>
      </div>
    )
  );
}

export function ShareDialog(
  props: Pick<DialogProps, 'pool' | 'pools' | 'onClose'> & {
    readonly onShared: (id: string) => void;
  },
) {
  const pools = props.pools.filter(({ chat }) => chat === undefined);
  const first = pools.find((it) => it.id === props.pool?.id) ?? pools[0];
  const [poolId, setPoolId] = useState(first?.id ?? '');
  const [typed, setTyped] = useState('');
  const [isLimited, setLimited] = useState(false);
  const [wantsKept, setKept] = useState(true);
  const isKept = useHasAlwaysOn(poolId) && wantsKept;
  const [isBackedUp, setBackedUp] = useState(true);
  const name = typed.trim();
  const { place, setPlace, found } = useFolderDirectory(name, true);
  const [wantsAll, setAll] = useState(false);
  const ignored = found?.ignored.count ? found.ignored : undefined;
  const obeysGitignore = !(ignored && wantsAll);
  const { request, busy, failure } = useRequest();
  const isOwn = poolId === useView().ownPool?.id;
  const namesake = useFolders()?.find((it) => {
    return it.here === undefined && it.poolId === poolId && it.name === name;
  });
  const share = async (event: FormEvent) => {
    event.preventDefault();
    const othersOnlyRead = isLimited && !isOwn;
    const shared = await request('shareFolder', {
      ...place,
      name,
      poolId,
      othersOnlyRead,
      isKept,
      isBackedUp,
      obeysGitignore,
    });
    if (shared.ok) props.onShared(shared.value);
  };
  return (
    <Dialog title={t('shareFolder')} onClose={props.onClose}>
      <form className="dialog-form" onSubmit={share}>
        <DirectoryField
          found={found}
          hint={t('chooseOrName')}
          onChosen={(chosen) => {
            setPlace({ choice: chosen.id });
            setTyped(chosen.name);
          }}
        />
        <TextField
          label={t('name')}
          value={typed}
          required
          bytesMax={NAME_BYTES_MAX}
          onChange={({ target }) => setTyped(target.value)}
        />
        <SelectField
          label={t('shareWith')}
          hint={t(isOwn ? 'sharesOwn' : 'sharesPool')}
          value={poolId}
          options={pools.map((it) => ({ value: it.id, text: poolName(it) }))}
          onChoose={setPoolId}
        />
        {!isOwn && (
          <div>
            <Switch label={t('othersRead')} isOn={isLimited} busy={busy} onChange={setLimited}>
              {t(isLimited ? 'othersRead.on' : 'othersRead.off')}
            </Switch>
          </div>
        )}
        {ignored && (
          <div>
            <Switch
              label={t('gitignore')}
              isOn={obeysGitignore}
              busy={busy}
              onChange={(isOn) => setAll(!isOn)}
            >
              {t(obeysGitignore ? 'gitignore.on' : 'gitignore.off', {
                names: pathsInWords(ignored),
              })}
            </Switch>
          </div>
        )}
        <NewBackupSwitch
          {...{ poolId, busy, obeysGitignore }}
          choice={place.choice}
          isOn={isBackedUp}
          onChange={setBackedUp}
        />
        <AlwaysOnCopySwitch {...{ poolId, busy }} isOn={isKept} onChange={setKept} />
        {namesake && (
          <FolderNotice text={t('namesake', { name })}>
            <Button onClick={() => props.onShared(namesake.id)}>{t('joinInstead')}</Button>
          </FolderNotice>
        )}
        {failure}
        <Button variant="primary" type="submit" busy={busy}>
          {t('share')}
        </Button>
      </form>
    </Dialog>
  );
}

export function Join({ folder }: { readonly folder: FolderSummary }) {
  const { id, name, people, poolId } = folder;
  const pool = usePoolName(poolId) ?? '';
  const { place, setPlace, found } = useFolderDirectory(name);
  const { request, busy, failure } = useRequest();
  const [isJoined, setJoined] = useState(false);
  const [leftOut, setLeftOut] = useState<readonly string[]>([]);
  const sharesExisting = found !== undefined && found.files > 0;
  const join = async () => {
    setJoined((await request('joinFolder', { ...place, folder: id, sharesExisting, leftOut })).ok);
  };
  return (
    <>
      <Lead>
        {people.length > 0
          ? t('sharedByIn', { names: listInWords(people), pool })
          : t('sharedIn', { pool })}{' '}
        {writersInWords(folder)} {folder.isBackedUp && ofState('inBackup')}
      </Lead>
      <Subfolders {...{ folder, leftOut, setLeftOut }} />
      <DirectoryField
        found={found}
        hint={t('loading')}
        onChosen={(it) => setPlace({ choice: it.id })}
      />
      <div role="status" className="synced-status">
        {sharesExisting && (
          <Caution>
            {t(found.hasMore ? 'hasManyFiles' : 'hasFiles', { count: found.files, pool })}
          </Caution>
        )}
      </div>
      {failure}
      <div className="dialog-actions">
        {sharesExisting && place.choice !== undefined && !place.isInside && (
          <Button variant="primary" onClick={() => setPlace({ ...place, isInside: true })}>
            {t('useInside')}
          </Button>
        )}
        <Button
          {...(!sharesExisting && { variant: 'primary' })}
          busy={busy || isJoined}
          onClick={join}
        >
          {t(sharesExisting ? 'joinAndShare' : 'joinFolder')}
        </Button>
      </div>
    </>
  );
}

/** Says how much data joining downloads, and lets the person leave out directories. */
function Subfolders(props: {
  readonly folder: FolderSummary;
  readonly leftOut: readonly string[];
  readonly setLeftOut: (leftOut: readonly string[]) => void;
}) {
  const { folder, leftOut, setLeftOut } = props;
  const ask = useAgent();
  const read = useCallback(() => ask('previewFolder', { folder: folder.id }), [ask, folder.id]);
  const { content } = usePolled(read, PREVIEW_POLL_MS).value ?? {};
  if (content === undefined)
    return <p className="soft">{t(folder.people.length > 0 ? 'measuring' : 'sizeUnknown')}</p>;
  const without = content.directories.filter(({ path }) => leftOut.includes(path));
  const count = without.reduce((remaining, { files }) => remaining - files, content.files);
  const size = bytesInWords(
    without.reduce((remaining, { bytes }) => remaining - bytes, content.bytes),
  );
  return (
    <fieldset className="synced-subfolders">
      <legend aria-live="polite">{t('gets', { count, size })}</legend>
      {content.directories.map(({ path, bytes }) => (
        <label key={path}>
          <input
            type="checkbox"
            checked={!leftOut.includes(path)}
            onChange={({ target }) =>
              setLeftOut(target.checked ? leftOut.filter((it) => it !== path) : [...leftOut, path])
            }
          />
          <bdi>{path}</bdi>
          <span className="soft small">{bytesInWords(bytes)}</span>
        </label>
      ))}
    </fieldset>
  );
}
