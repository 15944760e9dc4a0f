// The two ways in which this computer gets a shared folder. Both choose its directory in the same way.

import type { Chosen, FolderPlace, FolderSummary } from '@rockpool/client-core/window';
import { FolderOpen } from 'lucide-react';
import { type FormEvent, useEffect, useState } from 'react';
import { useView } from '../../platform/services.ts';
import type { DialogProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { TextField } from '../../ui/field.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { SelectField } from '../../ui/select-field.tsx';
import { Switch } from '../../ui/switch.tsx';
import { listInWords } from '../../ui/words.ts';
import { useAgent } from '../window/agent-work.ts';
import { Lead, Note, usePoolName } from './parts.tsx';
import { t } from './texts.ts';
import { useFolders, useRequest } from './use-agent.tsx';
import { writersInWords } from './words.ts';

/** The protocol allows no longer name. */
const NAME_BYTES_MAX = 100;

interface Found {
  readonly directory: string;
  readonly files: number;
  readonly hasMore: boolean;
}

/** The directory that a folder of this name would get. `found` is undefined until the agent has looked at it. */
function usePlace(name: string) {
  const ask = useAgent();
  const [place, setPlace] = useState<FolderPlace>({});
  const [answer, setAnswer] = useState<{ place: FolderPlace; name: string; found: Found }>();
  useEffect(() => {
    let isWanted = name !== '' || place.choice !== undefined;
    if (isWanted) {
      // If this fails, sharing or joining fails for the same reason, and says so.
      void ask('folderPlace', { ...place, name }).then((it) => {
        if (isWanted && it.ok) setAnswer({ place, name, found: it.value });
      });
    }
    return () => {
      isWanted = false;
    };
  }, [ask, place, name]);
  const isFor = answer?.place === place && (name !== '' || place.choice !== undefined);
  return { place, setPlace, found: isFor ? answer.found : undefined };
}

function PlaceField(props: {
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
  const name = typed.trim();
  const { place, setPlace, found } = usePlace(name);
  const { request, busy, failure } = useRequest();
  const isOwn = poolId === useView().ownPool?.id;
  const namesake = useFolders()?.find((it) => {
    return it.here === undefined && it.poolId === poolId && it.name === name;
  });
  const share = async (event: FormEvent) => {
    event.preventDefault();
    const othersOnlyRead = isLimited && !isOwn;
    const shared = await request('shareFolder', { ...place, name, poolId, othersOnlyRead });
    if (shared.ok) props.onShared(shared.value);
  };
  return (
    <Dialog title={t('shareFolder')} onClose={props.onClose}>
      <form className="dialog-form" onSubmit={share}>
        <PlaceField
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
        {namesake && (
          <Note text={t('namesake', { name })}>
            <Button onClick={() => props.onShared(namesake.id)}>{t('joinInstead')}</Button>
          </Note>
        )}
        {failure}
        <Button look="primary" type="submit" busy={busy}>
          {t('share')}
        </Button>
      </form>
    </Dialog>
  );
}

export function Join({ folder }: { readonly folder: FolderSummary }) {
  const { id, name, people, poolId } = folder;
  const pool = usePoolName(poolId) ?? '';
  const { place, setPlace, found } = usePlace(name);
  const { request, busy, failure } = useRequest();
  const [isJoined, setJoined] = useState(false);
  const sharesExisting = found !== undefined && found.files > 0;
  const join = async () => {
    setJoined((await request('joinFolder', { ...place, folder: id, sharesExisting })).ok);
  };
  return (
    <>
      <Lead>
        {t('joining', { names: listInWords(people), pool })} {writersInWords(folder)}
      </Lead>
      <PlaceField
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
          <Button look="primary" onClick={() => setPlace({ ...place, isInside: true })}>
            {t('useInside')}
          </Button>
        )}
        <Button
          {...(!sharesExisting && { look: 'primary' })}
          busy={busy || isJoined}
          onClick={join}
        >
          {t(sharesExisting ? 'joinAndShare' : 'joinFolder')}
        </Button>
      </div>
    </>
  );
}
