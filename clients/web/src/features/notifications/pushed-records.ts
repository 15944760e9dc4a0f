// [PUSH-10] Passes the records that the service worker has stored from pushes to the engine, which verifies them.

import type { ClientView, Id, Rockpool } from '@rockpool/client-core';
import { PERSONAL_INVITE_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import type { changeState, StoredPush } from '../../platform/service-worker/notifications.ts';

type Engine = Pick<Rockpool, 'view' | 'receivePushed'>;

/**
 * Deletes each stored push once the engine has stored or refused its records. A push for an unknown pool stays stored
 * while the device is offline, or may still join that pool.
 */
export async function applyPushedRecords(
  rockpool: Engine,
  change: typeof changeState,
): Promise<void> {
  const kept = (await change((state) => state))?.pushed ?? [];
  for (const [poolId, pushes] of Map.groupBy(kept, ({ pool }) => pool)) {
    if (!(await tryApplyPushes(rockpool, poolId, pushes))) continue;
    const ids = new Set(pushes.map(({ id }) => id));
    await change((state) =>
      state?.pushed ? { ...state, pushed: state.pushed.filter(({ id }) => !ids.has(id)) } : state,
    );
  }
}

/**
 * [CHAT-11] Returns whether a push from `timeMs` may belong to a chat or pool that this device is invited to but has
 * not joined yet.
 */
export function mayJoinYet({ me }: ClientView, poolId: Id, timeMs = 0): boolean {
  const isOut =
    me?.leftPoolIds?.includes(poolId) || me?.removedFrom?.some((it) => it.poolId === poolId);
  return !isOut && Date.now() < timeMs + PERSONAL_INVITE_LIFE_MAX_MS;
}

async function tryApplyPushes(rockpool: Engine, poolId: string, pushes: readonly StoredPush[]) {
  const view = rockpool.view();
  const isListed =
    view.ownPool?.id === poolId ||
    view.pools.some(({ id, chat }) => id === poolId || chat?.replaces.includes(poolId));
  if (!isListed || view.me?.leftPoolIds?.includes(poolId))
    return view.server.status === 'online' && !mayJoinYet(view, poolId, pushes.at(-1)?.timeMs);
  const result = await rockpool.receivePushed(
    poolId,
    pushes.flatMap(({ records }) => records),
  );
  return result.ok;
}
