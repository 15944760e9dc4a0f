// The calls of the library, as requests to the agent.

import { choose } from '../agent/choose.ts';
import type { AgentConnection } from '../agent/control-client.ts';
import type { Message, Named, PoolEvent } from '../agent/pool-events.ts';
import {
  checkedText,
  LAST_MESSAGES,
  type MessageChoice,
  type PoolMembers,
  type ReadyFile,
  type Said,
} from '../control/messages.ts';
import { startBroadcast } from '../features/broadcasts/library.ts';
import { type FileId, LINK_LIFE_MS } from '../features/files/file-types.ts';
import { offerItem } from '../features/files/offer.ts';
import { saveReceived } from '../features/files/save-received.ts';
import { foldersOn } from '../features/shared-folders/library.ts';
import { AgentError } from '../platform/agent-errors.ts';
import { readSince, SINCE_FORMS } from '../platform/read-since.ts';
import { findFilesToSend } from '../platform/sending/file-to-send.ts';
import type {
  Agent,
  BroadcastOptions,
  Choice,
  FileLink,
  Invite,
  MessageId,
  MessageOptions,
  Pool,
  SendOptions,
  Sent,
  WriteOptions,
} from './api.ts';
import type { Connections } from './connections.ts';
import { typed } from './typed.ts';

export function agentOn(connections: Connections): Agent {
  const call: Call = (run) => connections.inTurn(() => connections.use(run));
  return {
    pools: () => call(async (agent) => (await agent.request({ op: 'pools' })) as Pool[]),
    members: (pool) =>
      call(async (agent) => [...(await membersOf(agent, await poolOf(agent, pool))).members]),
    messages: (options = {}) =>
      call(async (agent) => {
        await openFeed(agent, options, false);
        const messages: Message[] = [];
        for await (const message of agent.feed()) messages.push(message as Message);
        return messages;
      }),
    events: (options = {}) => events(connections, options),
    say: (choice, text, options) =>
      call(async (agent) => {
        const pool = await poolOf(agent, choice);
        const to = await addressing(agent, pool, options);
        return sent(pool, await agent.request({ op: 'say', ...to, text: checkedText(text) }));
      }),
    reply: (message, text) =>
      call(async (agent) => {
        const request = { op: 'message', ...chosen(message) } as const;
        const { pool, entry: replyTo } = (await agent.request(request)) as Message;
        const to = { pool: pool.id, replyTo };
        return sent(pool, await agent.request({ op: 'say', ...to, text: checkedText(text) }));
      }),
    react: (message, emoji, isOn = true) =>
      call(async (agent) => {
        await agent.request({ op: 'react', ...chosen(message), emoji, isOn });
      }),
    edit: (message, text) =>
      call(async (agent) => {
        await agent.request({ op: 'edit', ...chosen(message), text: checkedText(text) });
      }),
    retract: (message) =>
      call(async (agent) => {
        await agent.request({ op: 'retract', ...chosen(message) });
      }),
    send: (pool, path, options) => connections.use((agent) => send(agent, pool, path, options)),
    save: (message, directory, { signal } = {}) =>
      connections.use((agent) => save(agent, message, directory), signal),
    ...fileCalls(call),
    invite: (choice, { people: uses = 1 } = {}) =>
      call(async (agent) => {
        const { id: pool } = await poolOf(agent, choice);
        return (await agent.request({ op: 'invite', pool, uses })) as Invite;
      }),
    withdraw: (choice, invite) =>
      call(async (agent) => {
        const { id: pool } = await poolOf(agent, choice);
        await agent.request({ op: 'withdraw', pool, invite: typed(invite) });
      }),
    remove: (choice, member) =>
      call(async (agent) => {
        const pool = await poolOf(agent, choice);
        const user = await otherMember(agent, pool, member);
        await agent.request({ op: 'endMembership', pool: pool.id, user });
      }),
    broadcast: (pool, options) => broadcast(connections, pool, options),
    folders: foldersOn(connections),
    close: () => connections.close(),
  };
}

type Call = <T>(run: (agent: AgentConnection) => Promise<T>) => Promise<T>;

function fileCalls(call: Call): Pick<Agent, 'deleteHere' | 'link' | 'unlink'> {
  return {
    deleteHere: (message) =>
      call(async (agent) => {
        const file = await fileOf(agent, message);
        await agent.request({ op: 'changeFile', action: 'delete', ...file });
      }),
    link: (message, { lifeMs = LINK_LIFE_MS, once: isOnce = false } = {}) =>
      call(async (agent) => {
        const file = await fileOf(agent, message);
        return (await agent.request({ op: 'link', ...file, lifeMs, isOnce })) as FileLink;
      }),
    unlink: (link) =>
      call(async (agent) => {
        await agent.request({ op: 'unlink', id: typed(link) });
      }),
  };
}

/** Opens the feed before the first event is asked for, so that it has the results of all later calls. */
function events(connections: Connections, options: MessageOptions) {
  const opening = connections.inTurn(async () => {
    const agent = await connections.open();
    await openFeed(agent, options, true).catch((error: unknown) => {
      connections.release(agent);
      throw error;
    });
    return agent;
  });
  return (async function* (): AsyncGenerator<PoolEvent> {
    let agent: AgentConnection | undefined;
    try {
      agent = await opening;
      yield* agent.feed();
    } catch (error) {
      if (!connections.isClosed) throw connections.errorFor(error);
    } finally {
      if (agent !== undefined) connections.release(agent);
    }
  })();
}

async function broadcast(connections: Connections, choice: Choice, options: BroadcastOptions) {
  const agent = await connections.open();
  try {
    return await startBroadcast(connections, agent, (await poolOf(agent, choice)).id, options);
  } catch (error) {
    connections.release(agent);
    throw connections.errorFor(error);
  }
}

async function openFeed(agent: AgentConnection, options: MessageOptions, follow: boolean) {
  const { pool, since } = options;
  const last = options.last ?? (since === undefined ? (follow ? 0 : LAST_MESSAGES) : undefined);
  await agent.request({
    op: 'feed',
    ...(pool !== undefined && { pool: (await poolOf(agent, pool)).id }),
    ...(since !== undefined && startOf(since)),
    ...(last !== undefined && { last }),
    follow,
  });
}

function startOf(since: Date | MessageId) {
  if (since instanceof Date) return { sinceMs: since.getTime() };
  const start = readSince(chosen(since).message, Date.now());
  if (start === undefined) throw new AgentError('ARGUMENT_WRONG', `since takes ${SINCE_FORMS}.`);
  return start;
}

async function send(agent: AgentConnection, choice: Choice, path: string, options?: SendOptions) {
  const pool = await poolOf(agent, choice);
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
  const ready = (await agent.request({ op: 'file', ...chosen(message) })) as ReadyFile;
  return (await saveReceived(agent, ready, { directory, isOnlyNoted: true })).path;
}

async function fileOf(agent: AgentConnection, id: MessageId): Promise<FileId> {
  const { pool, entry, event } = (await agent.request({ op: 'message', ...chosen(id) })) as Message;
  if (event !== 'file') throw new AgentError('MESSAGE_NOT_A_FILE');
  return { pool: pool.id, entry };
}

function sent(pool: Named, answer: unknown): Sent {
  const { entryId: entry, shortId } = answer as Said;
  if (entry === undefined) throw new AgentError('TEXT_EMPTY');
  if (shortId === undefined) throw new AgentError('AGENT_VERSION');
  return { pool, entry, shortId };
}

async function addressing(agent: AgentConnection, pool: Named, { whisperTo }: WriteOptions = {}) {
  if (whisperTo === undefined) return { pool: pool.id };
  return { pool: pool.id, whisperTo: await otherMember(agent, pool, whisperTo) };
}

async function poolOf(agent: AgentConnection, choice: Choice): Promise<Named> {
  const { id, name } = (await agent.request({ op: 'pool', choice: typed(choice) })) as Named;
  return { id, name };
}

async function membersOf(agent: AgentConnection, { id: pool }: Named): Promise<PoolMembers> {
  return (await agent.request({ op: 'members', pool })) as PoolMembers;
}

async function otherMember(agent: AgentConnection, pool: Named, choice: Choice): Promise<string> {
  const others = (await membersOf(agent, pool)).members.filter(({ isMe }) => !isMe);
  return choose(others, typed(choice)).id;
}

function chosen(id: MessageId): MessageChoice {
  if (typeof id === 'string') return { message: id };
  if (typeof id?.entry !== 'string') throw new AgentError('ARGUMENT_WRONG', 'This is no message.');
  return { message: id.entry, pool: id.pool?.id };
}
