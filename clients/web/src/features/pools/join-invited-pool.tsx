import { useEffect } from 'react';
import { openPool } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { ArrivalDialog } from './arrival-dialog.tsx';

/** Acts on the link that a signed-in person has opened: a member is taken to the pool, and others get a dialog. */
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
