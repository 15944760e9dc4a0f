// A new pool with the people of this one. It is the way on if the owners are gone, which nobody can prove.

import type { Id } from '@rockpool/client-core';
import { useState } from 'react';
import { openNewPool } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import type { DialogProps, PoolProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { listInWords } from '../../ui/words.ts';
import { Choice, CreatePoolForm } from './create-pool.tsx';
import { t } from './members/texts.ts';

export function AnewDialog({ pool, onClose }: DialogProps & PoolProps) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const others = pool.members.filter(({ isMe, isDeleted }) => !isMe && !isDeleted);
  const [leftOut, setLeftOut] = useState<readonly Id[]>(() =>
    others.flatMap(({ userId }) => (pool.ignored[userId]?.how === 'blocked' ? userId : [])),
  );
  const [isListed, setListed] = useState(false);
  const [madeId, setMadeId] = useState<Id>();
  const [unreached, setUnreached] = useState<readonly Id[]>([]);
  const show = (poolId: Id) => {
    onClose();
    openNewPool(poolId);
  };
  const ask = async (poolId: Id) => {
    setMadeId(poolId);
    const userIds = others.map(({ userId }) => userId).filter((id) => !leftOut.includes(id));
    const asked = await run(() => rockpool.askToJoin(poolId, pool.id, userIds));
    if (!asked.ok) return;
    if (asked.value.unreached.length === 0) show(poolId);
    else setUnreached(asked.value.unreached);
  };
  const names = others
    .filter(({ userId }) => unreached.includes(userId))
    .map((it) => shownName(it));
  return (
    <Dialog title={t('anew')} onClose={onClose}>
      <p>{t('anew.effect')}</p>
      {madeId === undefined && (
        <>
          <Button look="quiet" aria-expanded={isListed} onClick={() => setListed(!isListed)}>
            {t('anew.who', { count: others.length - leftOut.length })}
          </Button>
          <div hidden={!isListed}>
            {others.map((it) => (
              <Choice
                key={it.userId}
                isChosen={!leftOut.includes(it.userId)}
                onChange={(isChosen) =>
                  setLeftOut(
                    isChosen ? leftOut.filter((id) => id !== it.userId) : [...leftOut, it.userId],
                  )
                }
              >
                <bdi>{shownName(it)}</bdi>
              </Choice>
            ))}
          </div>
          <CreatePoolForm onCreated={ask} />
        </>
      )}
      {names.length > 0 && <Caution>{t('anew.unreached', { names: listInWords(names) })}</Caution>}
      {error !== undefined && <Failure error={error} />}
      {madeId !== undefined && (
        <Button look="primary" busy={busy} onClick={() => (error ? ask(madeId) : show(madeId))}>
          {t(error ? 'anew.again' : 'anew.open')}
        </Button>
      )}
    </Dialog>
  );
}
