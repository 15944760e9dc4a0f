// The screens that create and end a shared folder from a browser. No computer syncs a folder that was created this way,
// so it exists only in the pool backup.

import type { PoolView } from '@rockpool/client-core';
import { FolderSync } from 'lucide-react';
import { useState } from 'react';
import { openDialog } from '../../../platform/place/use-place.ts';
import { useServices, useView } from '../../../platform/services.ts';
import { namesInWords } from '../../../shell/message/people-in-words.ts';
import { Button } from '../../../ui/button.tsx';
import { Caution } from '../../../ui/caution.tsx';
import { Dialog } from '../../../ui/dialog.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { Step } from '../../../ui/step.tsx';
import { Switch } from '../../../ui/switch.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { retentionOf } from '../../mailbox/kept-on-server.ts';
import { folderSeenFlag } from '../on-demand-banner.tsx';
import { Lead } from '../parts.tsx';
import { t as common } from '../texts.ts';
import { NameForm, type OpenFolder } from './on-demand-screens.tsx';
import { t } from './texts.ts';

const NAME_BYTES_MAX = 100;

export function StartDialog(props: { readonly pool: PoolView; readonly onClose: () => void }) {
  const { pool, onClose } = props;
  const { rockpool } = useServices();
  const hasBackups = useView().me?.mailbox?.hasBackup === true;
  const [isReadOnly, setIsReadOnly] = useState(false);
  const start = async (name: string) => {
    const started = await rockpool.startFolder(pool.id, name, isReadOnly);
    if (!started.ok) return started;
    folderSeenFlag(started.value).set(true);
    openDialog(`shared-folders/${started.value}`);
    return started;
  };
  const owners = pool.members.filter(({ role }) => role === 'owner').map(({ userId }) => userId);
  const who = !hasBackups ? 'nobody' : pool.role === 'owner' ? 'you' : 'owners';
  return (
    <Dialog title={common('newFolder')} onClose={onClose}>
      {retentionOf(pool) === 'history' ? (
        <Step>
          <p>{t('start.kept')}</p>
          <NameForm bytesMax={NAME_BYTES_MAX} button={t('create')} submit={start}>
            {pool.members.length > 1 && (
              <div>
                <Switch
                  label={t('start.readOnly')}
                  isOn={isReadOnly}
                  busy={false}
                  onChange={setIsReadOnly}
                >
                  {t('start.fewWrite')}
                </Switch>
              </div>
            )}
          </NameForm>
        </Step>
      ) : (
        <Step>
          <Lead>{t('start.needsBackup')}</Lead>
          <p>{t(`start.${who}`, { names: namesInWords(owners, pool.members) })}</p>
          <div className="dialog-actions">
            <Button icon={<FolderSync aria-hidden="true" />} onClick={() => openDialog('get-app')}>
              {t('start.onComputer')}
            </Button>
          </div>
        </Step>
      )}
    </Dialog>
  );
}

export function End(
  props: OpenFolder & { readonly onCancel: () => void; readonly onEnded: () => void },
) {
  const { pool, folder } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const end = async () => {
    if ((await run(() => rockpool.setFolderBackup(pool.id, folder.id, false))).ok) props.onEnded();
  };
  const what = folder.hasNoComputer ? 'end' : 'takeOut';
  return (
    <>
      <div data-first tabIndex={-1}>
        <Caution>
          {t(what === 'end' ? 'end.goes' : 'takeOut.effect', { name: folder.name })}
        </Caution>
      </div>
      {error && <Failure error={error} />}
      <div className="dialog-actions">
        <Button onClick={props.onCancel}>{common('cancel')}</Button>
        <Button variant="danger" busy={busy} onClick={end}>
          {t(what === 'end' ? 'end.forAll' : 'takeOut.confirm')}
        </Button>
      </div>
    </>
  );
}
