// Finds the pools, members and messages that a program names.

import { AGENT } from '../agent/agent-requests.ts';
import { choose } from '../agent/choose.ts';
import type { AgentConnection } from '../agent/control-client.ts';
import type { MessageChoice } from '../agent/find-messages.ts';
import type { Named, Sent } from '../agent/pool-events.ts';
import { AgentError } from '../platform/agent-errors.ts';
import type { Choice, MessageId, WriteOptions } from './api.ts';

/** Converts a choice to the text that a person would type. */
export function typed(choice: Choice): string {
  const text = typeof choice === 'string' ? choice : choice?.id;
  if (typeof text !== 'string') throw new AgentError('ARGUMENT_WRONG', 'A name or id is missing.');
  return text;
}

export async function chosenPool(agent: AgentConnection, choice: Choice): Promise<Named> {
  const { id, name } = await agent.request(AGENT.pool, { choice: typed(choice) });
  return { id, name };
}

export async function otherMember(
  agent: AgentConnection,
  pool: Named,
  choice: Choice,
): Promise<string> {
  const others = (await agent.request(AGENT.members, { pool: pool.id })).members.filter(
    ({ isMe }) => !isMe,
  );
  return choose(others, typed(choice)).id;
}

export async function addressing(
  agent: AgentConnection,
  pool: Named,
  { whisperTo }: WriteOptions = {},
) {
  if (whisperTo === undefined) return { pool: pool.id };
  return { pool: pool.id, whisperTo: await otherMember(agent, pool, whisperTo) };
}

export function chosenMessage(id: MessageId): MessageChoice {
  if (typeof id === 'string') return { message: id };
  if (typeof id?.entry !== 'string') throw new AgentError('ARGUMENT_WRONG', 'This is no message.');
  return { message: id.entry, pool: id.pool?.id };
}

export function sent(
  pool: Named,
  answer: { readonly entryId?: string; readonly shortId?: string },
): Sent {
  const { entryId: entry, shortId } = answer;
  if (entry === undefined) throw new AgentError('TEXT_EMPTY');
  if (shortId === undefined) throw new AgentError('AGENT_VERSION');
  return { pool, entry, shortId };
}
