// The button with which an owner repairs a pool's backup.

import { useState } from 'react';
import { useServices } from '../../platform/services.ts';
import type { PoolProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { t } from './texts.ts';

export function RepairBackup({ pool }: PoolProps) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [isRepaired, setRepaired] = useState(false);
  if (pool.role !== 'owner' || !pool.backup?.isOn) return null;
  const repair = async () => setRepaired((await run(() => rockpool.repairBackup(pool.id))).ok);
  return (
    <>
      <Button busy={busy} onClick={repair}>
        {t('repair')}
      </Button>
      {isRepaired && (
        <p role="alert" className="small">
          {t('repaired')}
        </p>
      )}
      {error !== undefined && <Failure error={error} />}
    </>
  );
}
