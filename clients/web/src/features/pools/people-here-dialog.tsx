// The dialog "Chat with people here", which creates an ordinary pool whose messages last a day, with one invite link
// for everybody around.

import type { Id } from '@rockpool/client-core';
import { useState } from 'react';
import english from '../../../messages/en/people-here.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openNewPool } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import type { DialogProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { CreatePoolForm, peopleHereInWords } from './create-pool.tsx';
import { ShownLink } from './invites/invite-dialog.tsx';
import type { MadeInvite } from './invites/use-made-invite.ts';
import './people-here.css';

const t = texts('people-here', english);

const PEOPLE_MAX = 100;

export function PeopleHereDialog({ pools, onClose }: DialogProps) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [poolId, setPoolId] = useState<Id>();
  const [invite, setInvite] = useState<MadeInvite>();
  const prepare = async (id: Id) => {
    setPoolId(id);
    // The rules are set before the invite is created, so that nobody can join while the pool still keeps messages for
    // ever.
    const made = await run(async () => {
      const ruled = await rockpool.setRules(id, { history: 'all', keptDays: 1 });
      return ruled.ok ? rockpool.invite(id, PEOPLE_MAX) : ruled;
    });
    if (made.ok) setInvite({ ...made.value, uses: PEOPLE_MAX });
  };
  const close = () => {
    onClose();
    if (poolId !== undefined) openNewPool(poolId);
  };
  const pool = pools.find(({ id }) => id === poolId);
  const open = pool?.invites.find(({ id }) => id === invite?.id);
  return (
    <Dialog title={peopleHereInWords()} onClose={close}>
      {poolId === undefined && (
        <>
          <p>{t('effect')}</p>
          <p>{t('accounts')}</p>
          <CreatePoolForm onCreated={prepare} />
        </>
      )}
      {pool && invite && (
        <p role="status" className="people-here">
          {t('joined', { count: pool.members.length - 1 })}
        </p>
      )}
      {invite && open && <ShownLink invite={{ ...invite, usesLeft: open.usesLeft }} isChosen />}
      {error !== undefined && <Failure error={error} />}
      {poolId !== undefined && (
        <Button busy={busy} onClick={() => (error ? prepare(poolId) : close())}>
          {t(error ? 'again' : 'open')}
        </Button>
      )}
    </Dialog>
  );
}
