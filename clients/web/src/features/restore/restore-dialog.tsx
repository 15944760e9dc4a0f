// The dialog with the switch that makes the account restorable on a new phone. It also unlocks the saved data.

import type { ActionResult } from '@rockpool/client-core';
import { useState } from 'react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import type { DialogProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { Switch } from '../../ui/switch.tsx';
import { inLatin } from '../../ui/typed-code.ts';
import { type ActionState, useAction } from '../../ui/use-action.ts';
import { OnlyCopies } from '../shared-folders/on-use.ts';
import { mayUnlockByPasskey, passkeysToSetUp } from './passkey-states.ts';
import { restoreStatusInWords, t } from './texts.ts';

export function RestoreDialog({ onClose }: DialogProps) {
  const { rockpool } = useServices();
  const view = useView();
  const action = useAction();
  const restore = view.me?.restore;
  const isUnfinished = view.me !== undefined && passkeysToSetUp(view.me).length > 0;
  const needsPasskey = isUnfinished || (view.me !== undefined && mayUnlockByPasskey(view.me));
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <div className="dialog-form">
        <p role="status" data-first tabIndex={-1}>
          {restoreStatusInWords(view)}
        </p>
        {isAgentWindow && view.me && <OnlyCopies deviceId={view.me.deviceId} />}
        {action.error !== undefined && <Failure error={action.error} />}
        {restore?.isLocked && restore.paperKeyOpens && <PaperKeyForm action={action} />}
        {restore !== undefined &&
          (isAgentWindow ? (
            <p className="soft small">{t('inBrowser')}</p>
          ) : (
            <RestoreSwitch isOn={restore.isOn} action={action} />
          ))}
        {restore?.isOn && <ChatBackups action={action} />}
        {isUnfinished && restore?.openingPasskeys !== 0 && (
          <p className="small">{t('somePasskeys')}</p>
        )}
        {restore?.isOn && !isAgentWindow && (
          <div className="dialog-actions">
            {!restore.paperKeyOpens && !restore.isLocked && (
              <Button onClick={() => openDialog('paper-key')}>{t('makePaperKey')}</Button>
            )}
            {needsPasskey && (
              <Button
                variant="primary"
                busy={action.busy}
                onClick={() => action.run(() => rockpool.setRestorable(true))}
              >
                {t('usePasskey')}
              </Button>
            )}
          </div>
        )}
      </div>
    </Dialog>
  );
}

function RestoreSwitch({ isOn, action }: { readonly isOn: boolean; readonly action: ActionState }) {
  const { rockpool } = useServices();
  const [isAsking, setAsking] = useState(false);
  const endQuestion = () => {
    setAsking(false);
    document.querySelector<HTMLElement>('dialog [role=switch]')?.focus();
  };
  const set = (turnsOn: boolean) =>
    action.run(() => rockpool.setRestorable(turnsOn)).then(endQuestion);
  return (
    <>
      <div>
        <Switch
          label={t('switch')}
          isOn={isOn}
          busy={action.busy}
          onChange={(turnsOn) => (turnsOn ? set(true) : setAsking(true))}
        >
          {t('meaning')}
        </Switch>
      </div>
      {isAsking && (
        <div role="alert" className="dialog-form">
          <Caution>{t('deletes')}</Caution>
          <div className="dialog-actions">
            <Button onClick={endQuestion}>{t('cancel')}</Button>
            <Button variant="danger" busy={action.busy} onClick={() => set(false)}>
              {t('turnOff')}
            </Button>
          </div>
        </div>
      )}
    </>
  );
}

/**
 * Offers to turn on the backup for all private chats that have none. Chats that began before backups existed have none,
 * and each chat has its own setting.
 */
function ChatBackups({ action }: { readonly action: ActionState }) {
  const { rockpool } = useServices();
  const { me, pools } = useView();
  // A chat that is still being downloaded is skipped, because this device may not know yet that the partner has decided
  // against a backup.
  const chats = pools.filter(
    (it) => it.chat && it.role === 'owner' && it.backup === undefined && !it.mailbox?.isFetching,
  );
  if (chats.length === 0 || me?.firstSync) return null;
  const turnOn = async (): Promise<ActionResult> => {
    // The focused button is about to disappear, so the focus moves to the dialog's first line.
    document.querySelector<HTMLElement>('dialog [data-first]')?.focus();
    const results = [];
    for (const { id } of chats) results.push(await rockpool.setBackup(id, true));
    return results.find(({ ok }) => !ok) ?? { ok: true, value: undefined };
  };
  return (
    <div className="dialog-form">
      <p className="small">{t('chats.lack', { count: chats.length })}</p>
      <Button busy={action.busy} onClick={() => action.run(turnOn)}>
        {t('chats.backUp')}
      </Button>
    </div>
  );
}

function PaperKeyForm({ action }: { readonly action: ActionState }) {
  const { rockpool } = useServices();
  const [typed, setTyped] = useState('');
  return (
    <form
      className="dialog-form"
      onSubmit={(event) => {
        event.preventDefault();
        void action.run(() => rockpool.restoreWithPaperKey(inLatin(typed)));
      }}
    >
      <TextField
        label={t('paperKey')}
        value={typed}
        spellCheck={false}
        onChange={({ target }) => setTyped(target.value)}
      />
      <Button type="submit" busy={action.busy}>
        {t('unlock')}
      </Button>
    </form>
  );
}
