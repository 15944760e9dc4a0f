import { useState } from 'react';
import { useServices, useView } from '../../platform/services.ts';
import type { PoolProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { OperatorContact } from '../../ui/operator.tsx';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import { bytesInWords } from '../../ui/words.ts';
import { needsOperator, t } from './texts.ts';

export function BackupSection({ pool }: PoolProps) {
  const { me } = useView();
  if (!pool.backup?.isOn && !me?.mailbox?.hasBackup) return null;
  return (
    <section>
      <h3>{t('title')}</h3>
      <div className="details-always-on">
        <BackupSwitch pool={pool} />
      </div>
    </section>
  );
}

/** The switch for owners, and its state in words for other members. Turning it off asks nothing, because it can be undone. */
export function BackupSwitch({ pool }: PoolProps) {
  const { rockpool } = useServices();
  const { me, ownPool } = useView();
  const { busy, error, run } = useAction();
  const [done, setDone] = useState<'switched' | 'repaired'>();
  const { isOn = false, trouble, waitsForKey, isSaving } = pool.backup ?? {};
  if (pool.id === ownPool?.id || (!isOn && !me?.mailbox?.hasBackup)) return null;
  const isOwner = pool.role === 'owner';
  const limit =
    me?.mailbox?.hasBackup && t('limit', { size: bytesInWords(me.mailbox.fileBytesMax) });
  const state = trouble ?? (waitsForKey ? 'waitsForKey' : isSaving && 'saving');
  const set = async (turnsOn: boolean) => {
    if ((await run(() => rockpool.setBackup(pool.id, turnsOn))).ok) setDone('switched');
  };
  const repair = async () => {
    if ((await run(() => rockpool.repairBackup(pool.id))).ok) setDone('repaired');
  };
  return (
    <div className="dialog-form">
      {isOwner ? (
        <div>
          <Switch label={t('switch')} isOn={isOn} busy={busy} onChange={set}>
            {t('meaning')} {isOn ? limit : !pool.mailbox?.isOn && t('withMailbox')}
          </Switch>
        </div>
      ) : (
        <p className="small">{isOn ? `${t('isOn')} ${t('meaning')} ${limit ?? ''}` : t('isOff')}</p>
      )}
      {isOn && state && (
        <p className="small">
          {t(`state.${state}`)}
          {needsOperator(state) && <OperatorContact />}
        </p>
      )}
      {isOn && isOwner && (
        <Button look="quiet" busy={busy} onClick={repair}>
          {t('repair')}
        </Button>
      )}
      {done === 'switched' && !isOn && (
        <div role="alert">
          <Caution>{t('erases')}</Caution>
        </div>
      )}
      {done === 'repaired' && (
        <p role="alert" className="small">
          {t('repaired')}
        </p>
      )}
      {error !== undefined && <Failure error={error} />}
    </div>
  );
}
