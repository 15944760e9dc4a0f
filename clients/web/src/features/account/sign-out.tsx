// The dialog step that signs this device out.

import type { PoolView } from '@rockpool/client-core';
import { unsentIn } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { rich } from '../../platform/language/rich.ts';
import { logged } from '../../platform/log.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { DEVICE_FAILURE } from '../../ui/own-error.ts';
import { poolName } from '../../ui/pool-name.ts';
import { Step } from '../../ui/step.tsx';
import { isLeaveGuarded, releaseLeaveGuards } from '../../ui/use-leave-guard.ts';
import { withCommas } from '../../ui/words.ts';
import { OnlyHereCaution } from '../storage/only-here-caution.tsx';
import { t } from './texts.ts';
import { UnsentCaution } from './unsent-caution.tsx';

/**
 * Signs this device out and deletes all its stored data. Signing out also works offline; the other devices then drop
 * this device later.
 */
export function SignOut({ onCancel }: { readonly onCancel: () => void }) {
  const { rockpool, startAnew } = useServices();
  const { pools: shared, ownPool, server, me } = useView();
  const wayBack = me?.passkeys.length === 0 ? 'leave.needsPaper' : 'leave.canReturn';
  const pools = ownPool === undefined ? shared : [...shared, ownPool];
  const [state, setState] = useState<'asking' | 'deleting' | 'failed' | 'offline'>('asking');
  const [isCounted, setCounted] = useState(false);
  const abandoned = pools.filter(hasHistoryOnlyHere).map(poolName);
  const signOut = async () => {
    setState('deleting');
    releaseLeaveGuards();
    if (server.status === 'online') await rockpool.signOut();
    const ended = (await startAnew().catch(logged('The stored data was not deleted.'))) ?? 'failed';
    if (ended !== 'reloading') setState(ended);
  };
  if (state === 'offline') return <SignedOutOffline />;
  return (
    <Step>
      <p data-first tabIndex={-1}>
        {t('leave.effect')}{' '}
        {!server.isDeleted && t(server.isSuspended ? 'leave.suspended' : wayBack)}
      </p>
      <UnsentCaution pools={pools} without="device" />
      <OnlyHereCaution onCounted={setCounted} named={unsentIn(pools).files.length} />
      {isLeaveGuarded() && <Caution>{t('leave.sending')}</Caution>}
      {abandoned.length > 0 && (
        <Caution>{t('leave.onlyHere', { pools: withCommas(abandoned) })}</Caution>
      )}
      {server.status !== 'online' && !server.isDeviceUnknown && (
        <Caution>{t('leave.offline')}</Caution>
      )}
      {state === 'failed' && <Failure error={DEVICE_FAILURE} />}
      <div className="dialog-actions">
        <Button onClick={onCancel}>{t('cancel')}</Button>
        <Button variant="danger" busy={!isCounted || state === 'deleting'} onClick={signOut}>
          {t('leave.action')}
        </Button>
      </div>
    </Step>
  );
}

/** Shown after an offline sign-out, when the server's page that clears the browser's caches could not be loaded. */
function SignedOutOffline() {
  // The engine has stopped, so the page is reloaded when the dialog closes.
  useEffect(() => () => location.reload(), []);
  return (
    <Step>
      <p data-first tabIndex={-1}>
        {rich(t, 'leave.doneOffline')}
      </p>
    </Step>
  );
}

function hasHistoryOnlyHere({ entries, members }: PoolView): boolean {
  const isWritten = entries.some(({ kind }) => kind === 'text' || kind === 'file');
  return isWritten && members.every(({ devices }) => devices.every(({ isThis }) => isThis));
}
