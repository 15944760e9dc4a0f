// Implements the library's calls for pools, members and invites.

import { INVITE_DAYS_MAX, INVITE_USES_MAX } from '@rockpool/protocol';
import { AGENT } from '../../agent/agent-requests.ts';
import type { Agent } from '../../library/api.ts';
import { chosenPool, otherMember, typed } from '../../library/choices.ts';
import type { Connections } from '../../library/connections.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { DATE_FORM, parseUntil } from '../paid-access/access-end.ts';
import { extend, PAID_ACCESS } from '../paid-access/requests.ts';
import type { Pool } from './api.ts';
import { POOLS } from './requests.ts';

function untilOf(until: string, afterMs: number): number {
  const untilMs = parseUntil(String(until));
  if (untilMs === undefined) throw new AgentError('ARGUMENT_WRONG', `until must be ${DATE_FORM}.`);
  if (untilMs <= afterMs) throw new AgentError('ARGUMENT_WRONG', 'until is in the past.');
  return untilMs;
}

export const library = (connections: Connections): Partial<Agent> => ({
  pools: () =>
    connections.call(async (agent): Promise<Pool[]> => [...(await agent.request(AGENT.pools, {}))]),
  members: (choice) =>
    connections.call(async (agent) => {
      const { id: pool } = await chosenPool(agent, choice);
      return [...(await agent.request(AGENT.members, { pool })).members];
    }),
  startChat: (choice, member) =>
    connections.call(async (agent) => {
      const pool = await chosenPool(agent, choice);
      const user = await otherMember(agent, pool, member);
      const { poolId } = await agent.request(POOLS.startChat, { pool: pool.id, user });
      return chosenPool(agent, poolId);
    }),
  invite: (choice, { people: uses = 1, days, until } = {}) =>
    connections.call(async (agent) => {
      if (!(Number.isInteger(uses) && uses >= 1 && uses <= INVITE_USES_MAX))
        throw new AgentError('ARGUMENT_WRONG', `people must be from 1 to ${INVITE_USES_MAX}.`);
      if (days !== undefined && !(Number.isInteger(days) && days >= 1 && days <= INVITE_DAYS_MAX))
        throw new AgentError('ARGUMENT_WRONG', `days must be from 1 to ${INVITE_DAYS_MAX}.`);
      const untilMs = until === undefined ? undefined : untilOf(until, Date.now());
      const { id: pool } = await chosenPool(agent, choice);
      const invite = await agent.request(POOLS.invite, { pool, uses, ...(days && { days }) });
      if (untilMs)
        await agent.request(PAID_ACCESS.setAccessEnd, { pool, invite: invite.id, untilMs });
      return invite;
    }),
  extend: (choice, whom, until) =>
    connections.call(async (agent) => {
      const untilMs = untilOf(until, 0);
      await extend(agent, (await chosenPool(agent, choice)).id, typed(whom), untilMs);
    }),
  withdraw: (choice, invite) =>
    connections.call(async (agent) => {
      const { id: pool } = await chosenPool(agent, choice);
      await agent.request(POOLS.withdraw, { pool, invite: typed(invite) });
    }),
  remove: (choice, member, { withMessages } = {}) =>
    connections.call(async (agent) => {
      const pool = await chosenPool(agent, choice);
      const user = await otherMember(agent, pool, member);
      const removal = withMessages ? POOLS.removeWithMessages : POOLS.endMembership;
      await agent.request(removal, { pool: pool.id, user });
    }),
  silence: (choice, member, isSilenced = true) =>
    connections.call(async (agent) => {
      const pool = await chosenPool(agent, choice);
      const user = await otherMember(agent, pool, member);
      await agent.request(POOLS.silence, { pool: pool.id, user, isSilenced });
    }),
});
