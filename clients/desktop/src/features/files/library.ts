// Implements the agent library's methods for files: send, save, deleteHere, link and unlink.

import { AGENT } from '../../agent/agent-requests.ts';
import type { AgentConnection } from '../../agent/control-client.ts';
import type { Agent, Choice, MessageId } from '../../library/api.ts';
import { addressing, chosenMessage, chosenPool, sent, typed } from '../../library/choices.ts';
import type { Connections } from '../../library/connections.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { findFilesToSend } from '../../platform/sending/file-to-send.ts';
import type { SendOptions } from './api.ts';
import type { FileId } from './file-types.ts';
import { LINK_LIFE_MS } from './file-types.ts';
import { offerItem } from './offer.ts';
import { FILES } from './requests.ts';
import { saveReceived } from './save-received.ts';

export const library = (connections: Connections): Partial<Agent> => ({
  send: (pool, path, options) => connections.use((agent) => send(agent, pool, path, options)),
  save: (message, directory, { signal } = {}) =>
    connections.use((agent) => save(agent, message, directory), signal),
  deleteHere: (message) =>
    connections.call(async (agent) => {
      const file = await fileOf(agent, message);
      await agent.request(FILES.changeFile, { action: 'delete', ...file });
    }),
  link: (message, { lifeMs = LINK_LIFE_MS, once: isOnce = false } = {}) =>
    connections.call(async (agent) => {
      const file = await fileOf(agent, message);
      return await agent.request(FILES.link, { ...file, lifeMs, isOnce });
    }),
  unlink: (link) =>
    connections.call(async (agent) => {
      await agent.request(FILES.unlink, { id: typed(link) });
    }),
});

async function send(agent: AgentConnection, choice: Choice, path: string, options?: SendOptions) {
  const pool = await chosenPool(agent, choice);
  const to = await addressing(agent, pool, options);
  const [item = { path, location: path }] = await findFilesToSend([path]);
  const offered = await offerItem(agent, item, {
    to,
    again: true,
    isInPlace: options?.inPlace === true,
  });
  await offered.file?.close();
  return sent(pool, offered);
}

async function save(agent: AgentConnection, message: MessageId, directory: string) {
  const ready = await agent.request(FILES.file, chosenMessage(message));
  return (await saveReceived(agent, ready, { directory, isOnlyNoted: true })).path;
}

async function fileOf(agent: AgentConnection, id: MessageId): Promise<FileId> {
  const { pool, entry, event } = await agent.request(AGENT.message, chosenMessage(id));
  if (event !== 'file') throw new AgentError('MESSAGE_NOT_A_FILE');
  return { pool: pool.id, entry };
}
