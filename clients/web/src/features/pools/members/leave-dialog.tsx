// The dialogs for leaving a pool, and for stepping down as an owner.

import { mayLackOwnMessages, type PoolView, unsentIn } from '@rockpool/client-core';
import { useState } from 'react';
import { useServices } from '../../../platform/services.ts';
import { isOnlyOwner } from '../../../shell/rights.ts';
import { Button } from '../../../ui/button.tsx';
import { Caution } from '../../../ui/caution.tsx';
import { Dialog } from '../../../ui/dialog.tsx';
import { shownName } from '../../../ui/distinct-name.ts';
import { Failure } from '../../../ui/failure.tsx';
import { poolName } from '../../../ui/pool-name.ts';
import { SelectField } from '../../../ui/select-field.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { UnsentCaution } from '../../account/unsent-caution.tsx';
import { OnlyHereCaution } from '../../storage/only-here-caution.tsx';
import { t } from './texts.ts';

/** A pool's only owner must choose a successor before leaving. */
export function LeaveDialog(props: { readonly pool: PoolView; readonly onClose: () => void }) {
  const { pool, onClose } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const others = pool.members.filter(({ isMe }) => !isMe);
  const needsOwner = isOnlyOwner(pool);
  const heirs = others.filter(({ isDeleted }) => !isDeleted);
  const [chosen, setChosen] = useState<string>();
  // The choice falls back to the first candidate, because the chosen member's account may turn out to be deleted while
  // the dialog is open.
  const heir = (heirs.find(({ userId }) => userId === chosen) ?? heirs[0])?.userId ?? '';
  const lacksHeir = needsOwner && heirs.length === 0;
  const mayLoseFiles =
    others.length > 0 && (pool.files.length > 0 || !!pool.isReading || !!pool.hasOlderFiles);
  const [isCounted, setCounted] = useState(false);
  const me = pool.members.find(({ isMe }) => isMe);
  const leave = async () => {
    if (needsOwner && !(await run(() => rockpool.setRole(pool.id, heir, 'owner'))).ok) return;
    const left = await run(() => rockpool.endMembership(pool.id, me?.userId ?? ''));
    if (left.ok) onClose();
  };
  return (
    <Dialog
      title={t(pool.chat ? 'chat.leaving' : 'leaving.title', { pool: poolName(pool) })}
      onClose={onClose}
    >
      <p>
        {pool.chat
          ? t('chat.leavingEffect')
          : others.length === 0
            ? t('leaving.last')
            : t('leaving.effect')}
      </p>
      {others.length > 0 && <UnsentCaution pools={[pool]} without="person" />}
      {mayLoseFiles && (
        <OnlyHereCaution
          onCounted={setCounted}
          without="person"
          poolId={pool.id}
          named={unsentIn([pool]).files.length}
        />
      )}
      {mayLackOwnMessages(pool) && <Caution>{t('leaving.behind')}</Caution>}
      {lacksHeir && <Caution>{t('leaving.noSuccessor')}</Caution>}
      {needsOwner && !lacksHeir && (
        <SelectField
          label={t('leaving.successor')}
          value={heir}
          options={heirs.map((it) => ({ value: it.userId, text: shownName(it) }))}
          onChoose={setChosen}
        />
      )}
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button data-first onClick={onClose}>
          {t('cancel')}
        </Button>
        <Button
          variant="danger"
          disabled={lacksHeir}
          busy={busy || (mayLoseFiles && !isCounted)}
          onClick={leave}
        >
          {t(pool.chat ? 'chat.leave' : 'leave')}
        </Button>
      </div>
    </Dialog>
  );
}

/** Gives up the rights of an owner. If the person is the only owner, the engine's error says what to do first. */
export function StepDownDialog(props: { readonly pool: PoolView; readonly onClose: () => void }) {
  const { pool, onClose } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const stepDown = async () => {
    const userId = pool.members.find(({ isMe }) => isMe)?.userId ?? '';
    if ((await run(() => rockpool.setRole(pool.id, userId, 'member'))).ok) onClose();
  };
  return (
    <Dialog title={t('stepDown')} onClose={onClose}>
      <p>{t('stepDown.effect')}</p>
      {pool.invites.length > 0 && <p>{t('role.invitesEnd')}</p>}
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button data-first onClick={onClose}>
          {t('cancel')}
        </Button>
        <Button variant="danger" busy={busy} onClick={stepDown}>
          {t('stepDown.confirm')}
        </Button>
      </div>
    </Dialog>
  );
}
