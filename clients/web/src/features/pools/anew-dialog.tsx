// The dialog that starts a new pool with some members of this pool, such as a committee. It is also how members carry
// on if all owners have vanished: nobody can prove that they have, so nobody can take over the old pool.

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
import './anew-dialog.css';

export function PoolFromMembersDialog({ pool, onClose }: DialogProps & PoolProps) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const others = pool.members.filter(({ isMe, isDeleted }) => !isMe && !isDeleted);
  const everybody = others.flatMap(({ userId }) =>
    pool.ignored[userId]?.how === 'blocked' ? [] : userId,
  );
  const [chosen, setChosen] = useState<readonly Id[]>([]);
  const [madeId, setMadeId] = useState<Id>();
  const [unreached, setUnreached] = useState<readonly Id[]>([]);
  const show = (poolId: Id) => {
    onClose();
    openNewPool(poolId);
  };
  const ask = async (poolId: Id) => {
    setMadeId(poolId);
    const userIds = others.map(({ userId }) => userId).filter((id) => chosen.includes(id));
    const asked = await run(() => rockpool.askToJoin(poolId, pool.id, userIds));
    if (!asked.ok) return;
    if (asked.value.unreached.length === 0) show(poolId);
    else setUnreached(asked.value.unreached);
  };
  const names = others
    .filter(({ userId }) => unreached.includes(userId))
    .map((it) => shownName(it));
  return (
    <Dialog title={t('fromPool')} onClose={onClose}>
      <p>{t('fromPool.effect')}</p>
      {madeId === undefined && (
        <CreatePoolForm onCreated={ask}>
          <fieldset className="anew-people">
            <legend>{t('fromPool.who')}</legend>
            <Choice
              isChosen={everybody.every((id) => chosen.includes(id))}
              onChange={(isOn) => setChosen(isOn ? everybody : [])}
            >
              {t('fromPool.everybody')}
            </Choice>
            {others.map((it) => (
              <Choice
                key={it.userId}
                isChosen={chosen.includes(it.userId)}
                onChange={(isOn) =>
                  setChosen(isOn ? [...chosen, it.userId] : chosen.filter((id) => id !== it.userId))
                }
              >
                <bdi>{shownName(it)}</bdi>
              </Choice>
            ))}
          </fieldset>
        </CreatePoolForm>
      )}
      {names.length > 0 && <Caution>{t('anew.unreached', { names: listInWords(names) })}</Caution>}
      {error !== undefined && <Failure error={error} />}
      {madeId !== undefined && (
        <Button variant="primary" busy={busy} onClick={() => (error ? ask(madeId) : show(madeId))}>
          {t(error ? 'anew.again' : 'anew.open')}
        </Button>
      )}
    </Dialog>
  );
}
