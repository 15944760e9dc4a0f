// Implements the library's calls that read, write and change messages.

import { AGENT, checkedText } from '../../agent/agent-requests.ts';
import type { AgentConnection } from '../../agent/control-client.ts';
import type { Message, PoolEvent } from '../../agent/pool-events.ts';
import type { Agent, MessageId } from '../../library/api.ts';
import { addressing, chosenMessage, chosenPool, sent } from '../../library/choices.ts';
import type { Connections } from '../../library/connections.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { readSince, SINCE_FORMS } from '../../platform/read-since.ts';
import type { EventOptions, MessageOptions } from './api.ts';
import { forwardMessage, LAST_MESSAGES, MESSAGES, openFeed } from './requests.ts';
import { resumeFeed } from './resumed-feed.ts';

export const library = (connections: Connections): Partial<Agent> => ({
  messages: (options) => connections.call((agent) => stored(agent, options)),
  search: (words, options) =>
    connections.call(async (agent) => {
      if (typeof words !== 'string' || words.trim() === '')
        throw new AgentError('ARGUMENT_WRONG', 'The words are missing.');
      return await stored(agent, options, words);
    }),
  events: (options = {}) => events(connections, options),
  say: (choice, text, options) =>
    connections.call(async (agent) => {
      const pool = await chosenPool(agent, choice);
      const to = await addressing(agent, pool, options);
      return sent(pool, await agent.request(MESSAGES.say, { ...to, text: checkedText(text) }));
    }),
  reply: (message, text) =>
    connections.call(async (agent) => {
      const { pool, entry: replyTo } = await agent.request(AGENT.message, chosenMessage(message));
      const to = { pool: pool.id, replyTo };
      return sent(pool, await agent.request(MESSAGES.say, { ...to, text: checkedText(text) }));
    }),
  forward: (message, pool) =>
    connections.call(async (agent) =>
      forwardMessage(agent, chosenMessage(message), await chosenPool(agent, pool)),
    ),
  react: (message, emoji, isOn = true) =>
    connections.call(async (agent) => {
      await agent.request(MESSAGES.react, { ...chosenMessage(message), emoji, isOn });
    }),
  edit: (message, text) =>
    connections.call(async (agent) => {
      await agent.request(MESSAGES.edit, { ...chosenMessage(message), text: checkedText(text) });
    }),
  retract: (message) =>
    connections.call(async (agent) => {
      await agent.request(MESSAGES.retract, chosenMessage(message));
    }),
});

async function stored(agent: AgentConnection, options: MessageOptions = {}, words?: string) {
  const messages: Message[] = [];
  for await (const event of await feedOf(agent, options, false, words)) {
    if (event.event === 'message' || event.event === 'file') messages.push(event);
  }
  return messages;
}

/**
 * Opens the feed at once, before the program asks for the first event, so that the feed includes the effects of all
 * later calls.
 */
function events(connections: Connections, options: EventOptions) {
  let agent: AgentConnection | undefined;
  const release = () => agent && connections.release(agent);
  const opening = connections.enqueue(async () => {
    agent = await connections.open();
    const { resume: name, pool, chats, since, last } = options;
    if (name === undefined) return feedOf(agent, options, true);
    if ((since ?? last) !== undefined)
      throw new AgentError('ARGUMENT_WRONG', 'resume goes with neither since nor last.');
    const only = pool === undefined ? pool : (await chosenPool(agent, pool)).id;
    return resumeFeed(agent, { name, pool: only, ...(chats && { chats }) }, connections);
  });
  opening.catch(release);
  return (async function* (): AsyncGenerator<PoolEvent> {
    try {
      yield* await opening;
    } catch (error) {
      if (!connections.isClosed) throw connections.errorFor(error);
    } finally {
      release();
    }
  })();
}

async function feedOf(
  agent: AgentConnection,
  options: EventOptions,
  follow: boolean,
  words?: string,
) {
  const { pool, since } = options;
  const last = options.last ?? (since === undefined ? (follow ? 0 : LAST_MESSAGES) : undefined);
  return openFeed(agent, {
    ...(pool !== undefined && { pool: (await chosenPool(agent, pool)).id }),
    ...(since !== undefined && startOf(since)),
    ...(last !== undefined && { last }),
    ...(words !== undefined && { words }),
    ...(options.chats && { chats: true }),
    follow,
  });
}

function startOf(since: Date | MessageId) {
  if (since instanceof Date) return { sinceMs: since.getTime() };
  const start = readSince(chosenMessage(since).message, Date.now());
  if (start === undefined) throw new AgentError('ARGUMENT_WRONG', `since takes ${SINCE_FORMS}.`);
  return start;
}
