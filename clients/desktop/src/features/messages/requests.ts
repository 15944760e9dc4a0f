// Handles the requests of commands that write, read and change messages.

import type { Clock, Rockpool, SendOptions } from '@rockpool/client-core';
import { unwrap } from '../../agent/change-requests.ts';
import type { Caller } from '../../agent/control-server.ts';
import { messageOf } from '../../agent/event-of.ts';
import { findPresent, type Source, shortMessageId } from '../../agent/find-messages.ts';
import { allPools } from '../../agent/pool-facts.ts';
import type { Addressing, MessageRequest, Said } from '../../control/messages.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { EventFeed } from './event-feed.ts';

const feeds = new WeakMap<Caller, EventFeed>();

export async function answerAboutMessages(
  { rockpool, clock }: { readonly rockpool: Rockpool; readonly clock: Clock },
  request: MessageRequest,
  caller: Caller,
): Promise<unknown> {
  const { gone } = caller;
  const source = { rockpool, view: rockpool.view(), gone };
  if (request.op === 'say') return say(source, request);
  if (request.op === 'feed') {
    if (feeds.has(caller)) throw new AgentError('AGENT_VERSION');
    feeds.set(caller, await EventFeed.open(rockpool, clock, request, gone));
    return null;
  }
  if (request.op === 'feedPage') return feeds.get(caller)?.nextPage(gone) ?? [];
  const { pool, entry } = await findPresent(source, request);
  if (request.op === 'react')
    unwrap(await rockpool.react(pool.id, entry.id, request.emoji, request.isOn));
  if (request.op === 'edit') unwrap(await rockpool.editText(pool.id, entry.id, request.text));
  if (request.op === 'retract') unwrap(await rockpool.retract(pool.id, entry.id));
  return messageOf(pool, entry);
}

/** The answer to a whisper goes to the other person of that whisper, whatever the command says. */
export async function sendOptions(
  source: Source,
  { pool, replyTo, whisperTo }: Addressing,
): Promise<SendOptions> {
  if (replyTo === undefined) return whisperTo === undefined ? {} : { whisperTo };
  const { entry } = await findPresent(source, { pool, message: replyTo });
  const partner = entry.whisperTo && (entry.mine ? entry.whisperTo : entry.author);
  const to = partner?.userId ?? whisperTo;
  return { replyTo: entry.id, ...(to !== undefined && { whisperTo: to }) };
}

async function say(source: Source, request: Extract<MessageRequest, { op: 'say' }>): Promise<Said> {
  const { rockpool } = source;
  const options = await sendOptions(source, request);
  const { entryId } = unwrap(await rockpool.sendText(request.pool, request.text, options));
  const { members = [], delivery = [] } =
    allPools(rockpool.view()).find(({ id }) => id === request.pool) ?? {};
  const online = members.flatMap(({ userId, online, devices }) => [
    ...(online ? [userId] : []),
    ...devices.filter(({ path }) => path !== 'offline').map(({ deviceId }) => deviceId),
  ]);
  const reader = members.find(({ userId }) => userId === options.whisperTo);
  const offline = delivery.filter(({ id, waiting }) => waiting > 0 && !online.includes(id));
  return {
    ...(entryId !== undefined && { entryId, shortId: shortMessageId(entryId) }),
    ...(reader && { whisperTo: { id: reader.userId, name: reader.name } }),
    waitsFor: offline.filter(({ id }) => id === (options.whisperTo ?? id)),
  };
}
