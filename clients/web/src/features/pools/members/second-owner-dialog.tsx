// The dialog in which a pool's only owner chooses a second owner.

import { useState } from 'react';
import { useServices } from '../../../platform/services.ts';
import type { DialogProps, PoolProps } from '../../../shell/feature.ts';
import { Button } from '../../../ui/button.tsx';
import { Dialog } from '../../../ui/dialog.tsx';
import { shownName } from '../../../ui/distinct-name.ts';
import { Failure } from '../../../ui/failure.tsx';
import { SelectField } from '../../../ui/select-field.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { t } from './texts.ts';

/** Nobody is preselected, because an owner has the power to remove members. */
export function SecondOwnerDialog({ pool, onClose }: DialogProps & PoolProps) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [userId, setUserId] = useState('');
  const people = pool.members
    .filter(({ isMe, isDeleted }) => !isMe && !isDeleted)
    .map((it) => ({ value: it.userId, text: shownName(it) }))
    .sort((a, b) => a.text.localeCompare(b.text));
  const choose = async () => {
    if ((await run(() => rockpool.setRole(pool.id, userId, 'owner'))).ok) onClose();
  };
  return (
    <Dialog title={t('second.choose')} onClose={onClose}>
      <p>{t('role.ownerRights')}</p>
      <SelectField
        label={t('second.who')}
        hint={t('second.hint')}
        value={userId}
        options={[{ value: '', text: t('second.nobody') }, ...people]}
        onChoose={setUserId}
      />
      {error !== undefined && <Failure error={error} />}
      <Button variant="primary" busy={busy} disabled={userId === ''} onClick={choose}>
        {t('role.makeOwner')}
      </Button>
    </Dialog>
  );
}
