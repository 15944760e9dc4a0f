// [PUSH-10] Hands the records that the service worker has kept to the engine, which verifies them.

import type { Rockpool } from '@rockpool/client-core';
import type { changeState, KeptPush } from '../../platform/service-worker/notifications.ts';

type Engine = Pick<Rockpool, 'view' | 'receivePushed'>;

/** Deletes each copy once the engine has stored or refused its records. What it cannot judge without a node stays. */
export async function takePushed(rockpool: Engine, change: typeof changeState): Promise<void> {
  const kept = (await change((state) => state))?.pushed ?? [];
  for (const [poolId, pushes] of Map.groupBy(kept, ({ pool }) => pool)) {
    if (!(await isSettled(rockpool, poolId, pushes))) continue;
    const ids = new Set(pushes.map(({ id }) => id));
    await change((state) =>
      state?.pushed ? { ...state, pushed: state.pushed.filter(({ id }) => !ids.has(id)) } : state,
    );
  }
}

async function isSettled(rockpool: Engine, poolId: string, pushes: readonly KeptPush[]) {
  const { pools, server } = rockpool.view();
  if (!pools.some(({ id }) => id === poolId)) return server.status === 'online';
  const result = await rockpool.receivePushed(
    poolId,
    pushes.flatMap(({ records }) => records),
  );
  return result.ok;
}
