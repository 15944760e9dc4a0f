// The dialog for a signed-in person who has opened an invite link or an operator's link.

import { useState } from 'react';
import english from '../../../messages/en/pools.json' with { type: 'json' };
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { fromEngine } from '../../platform/language/language.ts';
import { texts } from '../../platform/language/texts.ts';
import { openNewPool } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { invitationInWords } from '../../ui/invitation.ts';
import { NameField, UncheckedNames } from '../../ui/joining.tsx';
import { useAction } from '../../ui/use-action.ts';

const t = texts('pools', english);

/** Asks whether to join the pool, or says why the link does not work. */
export function ArrivalDialog({ onClose }: { readonly onClose: () => void }) {
  const { rockpool } = useServices();
  const { server, arrival, me } = useView();
  const [name, setName] = useState('');
  const { busy, error, run } = useAction();
  if (arrival.kind === 'firstAdmin') {
    // If the device is not online, the link may be from a new cluster at this address, which does not know the account.
    // A banner then offers to delete the stored data and start again, so no dialog is shown.
    if (server.status !== 'online') return null;
    return (
      <Dialog title={t('hasAccount.title')} onClose={onClose}>
        <p>{t('hasAccount.text')}</p>
      </Dialog>
    );
  }
  if (arrival.kind !== 'invite' && arrival.kind !== 'broken') return null;
  if (arrival.kind === 'broken') {
    return (
      <Dialog title={t('brokenLink')} onClose={onClose}>
        <p>{fromEngine(arrival, 'reason')}</p>
      </Dialog>
    );
  }
  const join = async () => {
    if (me && name.trim() !== '' && !(await run(() => rockpool.renameMe(name, me.hue))).ok) return;
    const joined = await run(() => rockpool.acceptInvite());
    if (joined.ok) openNewPool(joined.value.poolId);
  };
  return (
    <Dialog title={invitationInWords(arrival.names)} onClose={onClose}>
      <UncheckedNames names={arrival.names} />
      {/* A link can open the desktop app's window while the person is typing, so the text gets the focus there, and Enter cannot join by accident. */}
      <p {...(isAgentWindow && { 'data-first': true, tabIndex: -1 })}>{t('invited.text')}</p>
      {me?.hasInventedName && me.firstSync === undefined && (
        <NameField name={name} onChange={setName} />
      )}
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button onClick={onClose}>{t('notNow')}</Button>
        <Button variant="primary" busy={busy} onClick={join}>
          {t('join')}
        </Button>
      </div>
    </Dialog>
  );
}
