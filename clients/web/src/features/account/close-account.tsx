// The dialog step in which a person closes their account.

import { unsentIn } from '@rockpool/client-core';
import { useState } from 'react';
import { logged } from '../../platform/log.ts';
import { useServices, useView } from '../../platform/services.ts';
import { isOnlyOwner } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { Step } from '../../ui/step.tsx';
import { withCommas } from '../../ui/words.ts';
import { OnlyHereCaution } from '../storage/only-here-caution.tsx';
import { forgetPasskeys } from './forget-passkeys.ts';
import { t } from './texts.ts';
import { UnsentCaution } from './unsent-caution.tsx';
import { useAccountChange } from './use-account-change.tsx';

/** Ends the account for good, and deletes what this device stores. */
export function CloseAccount({ onCancel }: { readonly onCancel: () => void }) {
  const { rockpool, startAnew } = useServices();
  const { me, pools } = useView();
  const { busy, change, outcome } = useAccountChange();
  const [isCounted, setCounted] = useState(false);
  const orphaned = pools.filter(isOnlyOwner).map(({ name }) => name);
  const onClosed = async () => {
    forgetPasskeys(me?.passkeys ?? []);
    // If deleting the stored data fails, the reloaded page says that the account is closed and offers to try again.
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
      {outcome}
      <div className="dialog-actions">
        <Button onClick={onCancel}>{t('cancel')}</Button>
        <Button
          variant="danger"
          busy={busy || !isCounted}
          disabled={orphaned.length > 0}
          onClick={() => change(rockpool.closeAccount, onClosed)}
        >
          {t('close.action')}
        </Button>
      </div>
    </Step>
  );
}
