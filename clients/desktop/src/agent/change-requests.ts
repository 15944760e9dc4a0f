// Handles the requests of commands that show or change pools and the account.

import type { ActionResult, ClientView, PoolView, Rockpool } from '@rockpool/client-core';
import type { AccountSummary, ChangeRequest, PoolMembers } from '../control/messages.ts';
import { AgentError } from '../platform/agent-errors.ts';
import { ReportedError } from '../platform/failure.ts';
import { allPools } from './pool-facts.ts';
import { connectionsOf, relayingSummary } from './reaching-facts.ts';
import { waitForView } from './wait-for-view.ts';

export async function answerChange(
  rockpool: Rockpool,
  view: ClientView,
  request: ChangeRequest,
  gone: AbortSignal,
): Promise<unknown> {
  switch (request.op) {
    case 'members':
      return poolMembers(poolOf(view, request.pool));
    case 'newPool':
      return unwrap(await rockpool.createPool(request.name));
    case 'join':
      return unwrap(await rockpool.acceptInvite(request.invite));
    case 'renamePool':
      return unwrap(await rockpool.renamePool(request.pool, request.name)) ?? null;
    case 'invite':
      return unwrap(await rockpool.invite(request.pool, request.uses));
    case 'withdraw':
      return unwrap(await rockpool.withdrawInvite(request.pool, request.invite)) ?? null;
    case 'role':
      return unwrap(await rockpool.setRole(request.pool, request.user, request.role)) ?? null;
    case 'endMembership':
      return unwrap(await rockpool.endMembership(request.pool, request.user)) ?? null;
    case 'keep':
      return unwrap(await rockpool.keepPool(request.pool, request.isKept)) ?? null;
    case 'hasServerAnchor':
      return rockpool.hasServerAnchor();
    case 'addServerAnchor':
      return unwrap(await rockpool.addServerAnchor(request.pool)) ?? null;
    case 'dismiss':
      for (const { id, person } of poolOf(view, request.pool).reports ?? []) {
        if (person.userId === request.user) unwrap(await rockpool.dismissReport(request.pool, id));
      }
      return null;
    case 'relaying':
      if (request.bytesPerDay !== undefined)
        unwrap(await rockpool.setRelayQuota(request.bytesPerDay));
      return relayingSummary(unwrap(await rockpool.relaying()), allPools(view));
    case 'account':
      return accountSummary(view);
    case 'renameDevice':
      return unwrap(await rockpool.renameDevice(request.name)) ?? null;
    case 'accountChange': {
      const before = accountSummary(view);
      return waitForView(rockpool, gone, (current) => {
        const now = accountSummary(current);
        return hasChanged(before, now, request) ? now : undefined;
      });
    }
  }
}

/** Throws if the action failed. */
export function unwrap<T>(result: ActionResult<T>): T {
  if (!result.ok) throw new ReportedError(result.error);
  return result.value;
}

function poolOf({ pools }: ClientView, id: string): PoolView {
  const pool = pools.find((it) => it.id === id);
  if (pool === undefined) throw new AgentError('POOL_UNKNOWN');
  return pool;
}

function poolMembers(pool: PoolView): PoolMembers {
  return {
    role: pool.role,
    members: pool.members.map((member) => {
      const { userId: id, name, role, isMe, online, inviteId } = member;
      const connections = connectionsOf(member, pool);
      return {
        id,
        name,
        role,
        isMe,
        online,
        ...(inviteId && { invite: inviteId }),
        ...(connections.length > 0 && { connections }),
      };
    }),
    invites: pool.invites,
  };
}

function accountSummary({ me }: ClientView): AccountSummary {
  if (me === undefined) throw new AgentError('AGENT_NOT_LINKED');
  const devices = me.devices.map(
    ({ deviceId: id, name, kind, isThis, online, addedMs, lastSeenMs }) => {
      return {
        id,
        name: name ?? kind,
        kind,
        isThis,
        online,
        addedMs,
        ...(lastSeenMs === undefined ? {} : { lastSeenMs }),
      };
    },
  );
  const { paperKeyMs } = me;
  const passkeys = me.passkeys.map(({ passkeyId }) => passkeyId);
  return { devices, passkeys, ...(paperKeyMs === undefined ? {} : { paperKeyMs }) };
}

function hasChanged(
  before: AccountSummary,
  now: AccountSummary,
  { change, device }: Extract<ChangeRequest, { op: 'accountChange' }>,
): boolean {
  if (change === 'device') return !now.devices.some(({ id }) => id === device);
  return now.passkeys.join() !== before.passkeys.join() || now.paperKeyMs !== before.paperKeyMs;
}
