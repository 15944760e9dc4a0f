import { unsentIn } from '@rockpool/client-core';
import { useState } from 'react';
import { logged } from '../../platform/log.ts';
import { useServices, useView } from '../../platform/services.ts';
import { isOnlyOwner } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { Step } from '../../ui/step.tsx';
import { useAction } from '../../ui/use-action.ts';
import { withCommas } from '../../ui/words.ts';
import { OnlyHereCaution } from '../storage/only-here-caution.tsx';
import { forgetPasskeys } from './forget-passkeys.ts';
import { t } from './texts.ts';
import { UnsentCaution } from './unsent-caution.tsx';

/** Ends the account for good, and deletes what this device stores. */
export function CloseAccount({ onCancel }: { readonly onCancel: () => void }) {
  const { rockpool, startAnew } = useServices();
  const { me, pools } = useView();
  const { busy, error, run } = useAction();
  const [isCounted, setCounted] = useState(false);
  const orphaned = pools.filter(isOnlyOwner).map(({ name }) => name);
  const close = async () => {
    const closed = await run(() => rockpool.closeAccount());
    if (!closed.ok) return;
    forgetPasskeys(me?.passkeys ?? []);
    // If deleting fails, the page shows the closed account, with a way to try again.
    const ended = await startAnew(true).catch(logged('The stored data was not deleted.'));
    if (ended !== 'reloading') location.reload();
  };
  return (
    <Step>
      <p data-first tabIndex={-1}>
        {t('close.effect')}
      </p>
      <UnsentCaution pools={pools} without="person" />
      <OnlyHereCaution
        onCounted={setCounted}
        without="person"
        named={unsentIn(pools).files.length}
      />
      {orphaned.length > 0 && <p>{t('close.onlyOwner', { pools: withCommas(orphaned) })}</p>}
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button onClick={onCancel}>{t('cancel')}</Button>
        <Button
          look="danger"
          busy={busy || !isCounted}
          disabled={orphaned.length > 0}
          onClick={close}
        >
          {t('close.action')}
        </Button>
      </div>
    </Step>
  );
}
