// Defines the requests that set and list the end dates of invites, and the steps that the commands and the library
// share.

import { map, uint } from '@rockpool/protocol/schema';
import { AGENT } from '../../agent/agent-requests.ts';
import { choose, shortId } from '../../agent/choose.ts';
import type { AgentConnection } from '../../agent/control-client.ts';
import { poolWithId } from '../../agent/pool-facts.ts';
import { anyId, request, requestTable } from '../../agent/request.ts';
import { AgentError } from '../../platform/agent-errors.ts';

export const PAID_ACCESS = requestTable({
  accessEnds: request(map({ pool: anyId }), async ({ pool }, { accessEnds }) =>
    accessEnds
      .all()
      .flatMap(({ invite, untilMs, ...it }) => (it.pool === pool ? { invite, untilMs } : [])),
  ),
  setAccessEnd: request(
    map({ pool: anyId, invite: anyId, untilMs: uint() }),
    async (end, { accessEnds, view }) => {
      poolWithId(view, end.pool);
      await accessEnds.set(end);
    },
  ),
});

/**
 * Changes the end date of an invite. `choice` names an invite that has an end date, or a member who joined with such an
 * invite. Resolves with the invite and the names of all members who joined with it.
 */
export async function extend(
  agent: AgentConnection,
  pool: string,
  choice: string,
  untilMs: number,
) {
  const { members, invites } = await agent.request(AGENT.members, { pool });
  const ends = new Set(
    (await agent.request(PAID_ACCESS.accessEnds, { pool })).map((it) => it.invite),
  );
  const limited = members.flatMap(({ id, name, invite = '' }) =>
    ends.has(invite) ? { id, name, invite } : [],
  );
  const inUse = [
    ...limited.map(({ invite }) => invite),
    ...invites.map(({ id }) => id).filter((it) => ends.has(it)),
  ];
  const over = [...ends].filter((it) => !inUse.includes(it) && it.startsWith(choice));
  if (over.length > 0)
    throw new AgentError('CHOICE_UNKNOWN', 'that invite has ended; make a new one');
  const byId = [...new Set(inUse)].map((invite) => ({ id: invite, name: shortId(invite), invite }));
  const { invite } = choose([...limited, ...byId], choice);
  await agent.request(PAID_ACCESS.setAccessEnd, { pool, invite, untilMs });
  return { invite, people: limited.filter((it) => it.invite === invite).map(({ name }) => name) };
}
