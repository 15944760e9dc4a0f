// Acts on the invite link that a signed-in person has opened.

import { useEffect } from 'react';
import { openPool } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { ArrivalDialog } from './arrival-dialog.tsx';

/** A person who is a member already is taken to the pool, and anybody else gets a dialog. */
export function JoinInvitedPool() {
  const { rockpool } = useServices();
  const { arrival } = useView();
  useEffect(() => {
    if (arrival.kind !== 'member') return;
    openPool(arrival.poolId);
    rockpool.dismissArrival();
  }, [arrival, rockpool]);
  const hasDialog = ['firstAdmin', 'invite', 'broken'].includes(arrival.kind);
  return hasDialog && <ArrivalDialog onClose={() => rockpool.dismissArrival()} />;
}
