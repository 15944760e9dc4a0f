// Handles the requests of commands that write, read and change messages.

import type { ActionResult, Delivery, Id } from '@rockpool/client-core';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol/limits';
import { array, map } from '@rockpool/protocol/schema';
import { AGENT } from '../../agent/agent-requests.ts';
import type { AgentConnection } from '../../agent/control-client.ts';
import type { Caller } from '../../agent/control-server.ts';
import { messageOf } from '../../agent/event-of.ts';
import type { Addressing, MessageChoice } from '../../agent/find-messages.ts';
import {
  findPresent,
  type Source,
  sendOptions,
  shortMessageId,
} from '../../agent/find-messages.ts';
import type { Message, Named, PoolEvent, Sent } from '../../agent/pool-events.ts';
import { allPools } from '../../agent/pool-facts.ts';
import type { RequestContext } from '../../agent/request.ts';
import {
  anyId,
  flag,
  noInput,
  request,
  requestTable,
  typedText,
  unwrap,
} from '../../agent/request.ts';
import { versionText } from '../../agent/version-warning.ts';
import { unlessRefused, waitForView } from '../../agent/wait-for-view.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import type { FeedOptions } from './event-feed.ts';
import { EventFeed, feedSchema } from './event-feed.ts';

/** This many messages are listed unless the caller gives a time or a number. */
export const LAST_MESSAGES = 20;

/** This limit only bounds the length. The engine checks whether the text is an emoji. */
const EMOJI_CHARACTERS_MAX = 256;

interface SentText {
  /** The id is omitted if the text is blank. */
  readonly entryId?: string;
  readonly shortId?: string;
  readonly whisperTo?: Named;
  /** Lists the recipients who have no device online. */
  readonly waitsFor?: readonly Delivery[];
  /**
   * The warning is set while the servers use another protocol version. The mismatch is not reported as a failure,
   * because a script would then send the stored text again.
   */
  readonly warning?: string;
}

const feeds = new WeakMap<Caller, EventFeed>();

const text = typedText(MESSAGE_TEXT_BYTES_MAX);
const inPool = { pool: anyId };

export const MESSAGES = requestTable({
  say: request(map({ ...inPool, text }, { replyTo: anyId, whisperTo: anyId }), (input, context) =>
    say(context, input),
  ),
  /** Waits until `device`, another device of the person, has all texts in "My devices". */
  textDelivery: request(map({ device: anyId }), ({ device }, { rockpool, gone }) =>
    waitForView(
      rockpool,
      gone,
      unlessRefused(({ ownPool }) =>
        ownPool?.delivery?.find(({ id }) => id === device)?.waiting === 0 ? null : undefined,
      ),
    ),
  ),
  /** Opens an event feed. A connection can have only one feed. */
  feed: request(feedSchema, async (options, context) => {
    if (feeds.has(context.caller)) throw new AgentError('AGENT_VERSION');
    feeds.set(context.caller, await EventFeed.open(context, options));
  }),
  /** Returns the feed's next events, or an empty array at the end of the feed. */
  feedPage: request(noInput, (_, { caller }) => feeds.get(caller)?.nextPage() ?? []),
  react: request(
    map({ message: anyId, emoji: typedText(EMOJI_CHARACTERS_MAX), isOn: flag }, inPool),
    (input, context) =>
      change(context, input, (pool, entry) =>
        context.rockpool.react(pool, entry, input.emoji, input.isOn),
      ),
  ),
  edit: request(map({ message: anyId, text }, inPool), (input, context) =>
    change(context, input, (pool, entry) => context.rockpool.editText(pool, entry, input.text)),
  ),
  retract: request(map({ message: anyId }, inPool), (input, context) =>
    change(context, input, (pool, entry) => context.rockpool.retract(pool, entry)),
  ),
  forward: request(
    map({ ...inPool, entries: array(anyId, 1), to: anyId }),
    async ({ pool, entries, to }, { rockpool }) =>
      unwrap(await rockpool.forward(pool, entries, to, { notifiesMe: true })),
  ),
});

/** Forwards a message to a pool, and resolves to the copy. */
export async function forwardMessage(
  agent: AgentConnection,
  choice: MessageChoice,
  { id, name }: Named,
): Promise<Sent> {
  const original = await agent.request(AGENT.message, choice);
  const input = { pool: original.pool.id, entries: [original.entry], to: id };
  const [entry] = (await agent.request(MESSAGES.forward, input)).entryIds;
  if (entry === undefined) throw new Error('forwarding has made no copy');
  return { pool: { id, name }, entry, shortId: shortMessageId(entry) };
}

/** Resolves only when the feed is open, so the feed includes every event that happens afterwards. */
export async function openFeed(agent: AgentConnection, options: FeedOptions) {
  await agent.request(MESSAGES.feed, options);
  return (async function* (): AsyncGenerator<PoolEvent> {
    for (;;) {
      const page = await agent.request(MESSAGES.feedPage, {});
      if (page.length === 0) return;
      yield* page;
    }
  })();
}

/** Returns the message as it was before the change. */
async function change(
  context: RequestContext,
  choice: MessageChoice,
  act: (pool: Id, entry: Id) => Promise<ActionResult<unknown>>,
): Promise<Message> {
  const { pool, entry } = await findPresent(context, choice);
  unwrap(await act(pool.id, entry.id));
  return messageOf(pool, entry, context.events);
}

async function say(
  source: Source,
  request: Addressing & { readonly text: string },
): Promise<SentText> {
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
  const { versionError } = rockpool.view().server;
  return {
    ...(versionError && { warning: versionText(versionError) }),
    ...(entryId !== undefined && { entryId, shortId: shortMessageId(entryId) }),
    ...(reader && { whisperTo: { id: reader.userId, name: reader.name } }),
    waitsFor: offline
      .filter(({ id }) => id === (options.whisperTo ?? id))
      .map(({ lengths: _, ...recipient }) => recipient),
  };
}
