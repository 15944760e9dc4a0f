// Connects private chats to the engine, and redirects the actions in a chat to the pool that should handle them.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { logOf } from '../../base/log.ts';
import { succeeded } from '../../base/result.ts';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { ActionCall, FeatureContext, SignIn } from '../../engine/context.ts';
import type { AsyncActionResult, DevicePluginOf, PoolPluginOf } from '../../engine/feature.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { DAY_MS } from '../../pool/rules/rules.ts';
import { failedPermanently, type SendOptions } from '../../pool/write-message.ts';
import type { Id, PersonView } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';
import { acceptRequest, addMember, askToJoin, hasJoinedWith } from './additions.ts';
import { type chats, failed } from './api.ts';
import { Resender } from './by-whisper/resender.ts';
import { asWhisper, uncopiedIn } from './by-whisper/whispered.ts';
import type { OpenChat } from './chat-list.ts';
import { type Chat, ChatList } from './chat-list.ts';
import { ChatMaintenance, markRead } from './follow-up.ts';
import { isFresh } from './invites.ts';
import {
  acceptWhisperedInvite,
  copyMailboxSetting,
  createChat,
  isInvited,
  leaveOthers,
  whisperInvite,
} from './membership.ts';
import type { PoolChats } from './pool-chats.ts';
import { ShownChats } from './shown-chats.ts';

/** These actions send a message. Their second argument is a `SendOptions`. */
const SENDING_ACTIONS = new Set(['sendText', 'offerFile']);

interface Context {
  readonly engine: FeatureContext;
  readonly list: ChatList;
  readonly queue: SerialQueue;
}

export function start(
  engine: FeatureContext,
  { scope }: SignIn,
): DevicePluginOf<typeof chats, OpenPool> {
  const list = new ChatList(engine);
  const shown = new ShownChats();
  // Inviting and joining run one after another, so that neither is done twice for one chat.
  const queue = new SerialQueue();
  const followUp = new ChatMaintenance(engine, scope, list, queue);
  const resender = new Resender(engine, list);
  const context = { engine, list, queue };
  return {
    pool: (openPool, summary) => poolPlugin(context, list.add(openPool, summary?.memos.chats)),
    onAsleep: (pool) => list.onAsleep(pool),
    pools: (pools) => {
      const [threads, invites] = [list.threads(), list.invites()];
      const all = list.chats(threads, invites);
      followUp.onChanged(all, invites);
      resender.onChanged(all);
      const isUnfinished = (pool: PoolView) => list.isUnfinished(pool);
      const listed = pools.some(isUnfinished) ? pools.filter((it) => !isUnfinished(it)) : pools;
      return shown.show(listed, {
        threads,
        invites: invites.filter((it) => !followUp.isLeftToPerson(it)),
        additions: invites.filter((it) => hasJoinedWith(engine, it)),
        poolRequests: invites.filter(
          (it) =>
            it.isRequest && followUp.isLeftToPerson(it) && isFresh(it, engine.session.nowMs()),
        ),
        isRequest: (it) =>
          !list.isBlocked(it.other) &&
          (it.kind === 'released' ? !it.whisper.mine : it.kind === 'chat' && list.isUnanswered(it)),
        wasWhisper: (poolId, entryId) => list.pool(poolId)?.wasWhisper(entryId) === true,
        chats: all.flatMap(({ main, state, others, threads, invites }) => {
          const { openPool, person: partner, copies, hasPartner } = main;
          const replaces = others.map((it) => it.openPool.id);
          return partner
            ? {
                poolId: openPool.id,
                partner,
                hasPartner,
                copies,
                state,
                replaces,
                threads,
                invites,
              }
            : [];
        }),
      });
    },
    redirect: (call) => redirect(context, call),
  };
}

function poolPlugin(
  { engine, list, queue }: Context,
  plugin: PoolChats,
): PoolPluginOf<typeof chats> {
  const { openPool } = plugin;
  let wasChatUntil: PersonView | undefined;
  openPool.events.on('opened', () => plugin.nameInvitee());
  openPool.events.on('membersChanged', () => plugin.nameInvitee());
  openPool.events.on('sent', () => {
    const shared = plugin.hasChosenMailbox
      ? undefined
      : list.of(openPool.id)?.through?.openPool.view();
    const log = logOf(engine.platform, 'chats');
    if (shared) log.spawn(copyMailboxSetting(plugin, shared), 'A chat has got no mailbox yet.');
  });
  openPool.events.on('shown', (entryIds) => {
    const chat = list.of(openPool.id);
    for (const [poolId, ids] of chat ? entriesInOtherPools(chat) : [])
      markRead(engine, poolId, entryIds === 'all' ? ids : entryIds);
  });
  return {
    aggregator: plugin.aggregator,
    summary: (view) => plugin.summary(view),
    // A chat's secondary pool must not sleep while the main pool is open, which shows all of its entries, or while it
    // has several unread entries, which the chat's row in the list counts.
    hasWork: () => {
      const chat = openPool.isMember ? list.of(openPool.id) : undefined;
      return (
        !!chat?.others.includes(plugin) &&
        (!chat.main.openPool.summary || openPool.view().unread > 1)
      );
    },
    view: () => {
      const { third } = openPool.authors.openedChat ?? {};
      const isTold = third !== undefined && openPool.keeping.chatClosedTo(third) !== undefined;
      wasChatUntil = reuseIfEqual(wasChatUntil, isTold ? openPool.people.person(third) : undefined);
      return wasChatUntil ? { wasChatUntil } : {};
    },
    actions: {
      startChat: (userId) => queue.run(() => startChat(engine, list, openPool, userId)),
      addMember: (userId) => addMember(engine, list, openPool, userId),
      askToJoin: (formerId, userIds) => askToJoin(engine, list, openPool, { formerId, userIds }),
      acceptPoolRequest: (entryId) => acceptRequest(engine, list, openPool, entryId),
    },
    // A worker that sends in the background must keep running until the invite has been written too.
    hasUnsent: () => {
      const chat = plugin.waiting?.isFromHere ? list.of(openPool.id) : undefined;
      const isRecent = engine.session.nowMs() < (plugin.waiting?.timeMs ?? 0) + DAY_MS;
      const mayInvite = isRecent && chat?.through !== undefined && !list.isBlocked(chat.partner);
      return mayInvite && !isInvited(engine, chat, plugin);
    },
    // If a chat's secondary pool was never used, it is not erased after leaving. It has no messages to erase, and its
    // id must still lead to the chat.
    outlastsLeaving: () =>
      !plugin.wasJoined && !plugin.waiting && !!list.of(openPool.id)?.others.includes(plugin),
    whispersInUse: () => list.chats().flatMap((chat) => uncopiedIn(engine, chat, openPool.id)),
  };
}

async function startChat(
  engine: FeatureContext,
  list: ChatList,
  shared: OpenPool,
  userId: Id,
): AsyncActionResult<{ readonly poolId: Id }> {
  await shared.allEntries();
  await list.openPossibleChats(userId);
  list.chosenIn.set(userId, shared.id);
  const existing = list.with(userId);
  if (existing !== undefined) return succeeded({ poolId: existing.main.openPool.id });
  const role = shared.members.all().get(userId)?.entry.role;
  if (role === undefined || userId === shared.userId)
    return failedPermanently('WHISPER_NO_RECIPIENT');
  const invite = list
    .invites()
    .findLast((it) => it.kind !== 'pool' && it.other === userId && !it.whisper.mine);
  const accepted = invite && (await acceptWhisperedInvite(engine, invite));
  if (accepted !== undefined) return accepted;
  return list.pool(shared.id)?.reaches(userId)
    ? createChat(engine, shared, userId)
    : failed('POOL_OWNERS_WRITE');
}

/** Returns the other pools that store messages of the chat, each with the ids of those messages. */
function entriesInOtherPools({ threads, others }: Chat) {
  const whispered = threads.map((it) => [it.poolId, it.messages] as const);
  const replaced = others.map(({ openPool }) => [openPool.id, openPool.view().entries] as const);
  return [...whispered, ...replaced].map(
    ([poolId, entries]) => [poolId, entries.map(({ id }) => id)] as const,
  );
}

/** Returns the pool that stores this entry of the chat, or undefined if that is the chat's main pool. */
function otherPoolOf(chat: Chat, entryId: unknown): Id | undefined {
  return entriesInOtherPools(chat).find(([, ids]) => ids.includes(entryId as Id))?.[0];
}

function optionsOf({ args }: ActionCall): SendOptions {
  return args[1] ?? {};
}

function redirect(context: Context, call: ActionCall): AsyncActionResult<ActionCall> | undefined {
  const { engine, list, queue } = context;
  const chat = list.of(call.poolId);
  if (chat === undefined) return undefined;
  const whileOpen = async <T>(work: (chat: OpenChat) => AsyncActionResult<T>) =>
    (await queue.run(() => list.whileOpen(chat.partner, work))) ?? failed('CHAIN_UNKNOWN');
  const inMain = succeeded({ ...call, poolId: chat.main.openPool.id });
  if (call.action === 'endMembership' && call.args[0] === engine.view().me?.userId)
    return whileOpen((it) => leaveOthers(engine, it)).then((left) => (left.ok ? inMain : left));
  if (!SENDING_ACTIONS.has(call.action)) {
    const poolId = otherPoolOf(chat, call.args[0]);
    return poolId ? Promise.resolve(succeeded({ ...call, poolId })) : undefined;
  }
  const isSimple = chat.state === 'open' && !otherPoolOf(chat, optionsOf(call).replyTo);
  return isSimple ? Promise.resolve(inMain) : whileOpen((it) => send(engine, it, call));
}

/** [CHAT-8] Prepares a message that is sent before the chat is open, or that replies to a message in another pool. */
async function send(
  engine: FeatureContext,
  chat: OpenChat,
  call: ActionCall,
): AsyncActionResult<ActionCall> {
  const { main, through, partner: userId } = chat;
  const { openPool } = main;
  const { replyTo, ...options } = optionsOf(call);
  const to = (poolId: Id, more: SendOptions) =>
    succeeded({ ...call, poolId, args: [call.args[0], { ...options, ...more }] });
  if (chat.state === 'ended') return failed('CHAT_ENDED');
  const whisper = await asWhisper(engine, chat, replyTo);
  if (whisper) return whisper.ok ? to(whisper.value.poolId, whisper.value.options) : whisper;
  const { session, platform } = engine;
  if (through && !main.hasPartner && session.online && !isInvited(engine, chat, main)) {
    const invited = await whisperInvite(engine, 'chat', {
      openPool,
      shared: through.openPool,
      userId,
    });
    if (!invited.ok) logOf(platform, 'chats').warn('An invite is sent later.', invited.error.code);
  }
  // A record can reply only to a record in the same pool, so any other reply is sent without its quote.
  return to(openPool.id, replyTo === undefined || otherPoolOf(chat, replyTo) ? {} : { replyTo });
}
