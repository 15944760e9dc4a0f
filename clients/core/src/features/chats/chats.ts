import { succeeded } from '../../base/result.ts';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import { Turns } from '../../base/turns.ts';
import type { ActionCall, FeatureContext, SignIn } from '../../engine/context.ts';
import type { Acted, PartOf, PoolPartOf } from '../../engine/feature.ts';
import type { Message } from '../../pool/notes/marked-entry.ts';
import type { Room } from '../../pool/room.ts';
import { failedFinally, type SendOptions } from '../../pool/write-message.ts';
import { recordPlace } from '../../records/logs/entry-id.ts';
import type { Id, PersonView } from '../../view/entries.ts';
import { type chats, failed } from './api.ts';
import type { OpenChat } from './chat-list.ts';
import { type Chat, ChatList } from './chat-list.ts';
import type { ChatRoom } from './chat-room.ts';
import { copyOf } from './chat-room.ts';
import { FollowUp, markRead } from './follow-up.ts';
import { acceptChat, createChat, invitePartner } from './membership.ts';
import { Resender } from './resender.ts';
import { ShownChats } from './shown-chats.ts';
import { newestInvite } from './threads.ts';

/** The actions that send a message. Their second argument is a `SendOptions`. */
const SENDING = new Set(['sendText', 'offerFile']);

export function start(engine: FeatureContext, { scope }: SignIn): PartOf<typeof chats> {
  const list = new ChatList(engine);
  const shown = new ShownChats();
  // Inviting and joining run one after another, so that neither is done twice for one chat.
  const turns = new Turns();
  const followUp = new FollowUp(engine, scope, list, turns);
  const resender = new Resender(engine, list);
  return {
    pool: (room, summary) => poolPart(engine, list, turns, list.add(room, summary?.memos.chats)),
    onAsleep: (pool) => list.onAsleep(pool),
    pools: (pools) => {
      const threads = list.threads();
      const all = list.chats(threads);
      followUp.onChanged(all, threads);
      resender.onChanged(all);
      return shown.show(pools, {
        threads,
        isBlocked: (userId) => list.isBlocked(userId),
        wasWhisper: (poolId, entryId) => list.pool(poolId)?.wasWhisper(entryId) === true,
        chats: all.flatMap(({ main: { room, person, copies }, state, others, threads }) => {
          const replaces = others.map((it) => it.room.id);
          return person
            ? { poolId: room.id, partner: person, copies, state, replaces, threads }
            : [];
        }),
      });
    },
    redirect: (call) => {
      const chat = list.of(call.poolId);
      if (chat === undefined) return undefined;
      if (!SENDING.has(call.action)) {
        const poolId = sourceOf(chat, call.args[0]);
        return poolId ? Promise.resolve(succeeded({ ...call, poolId })) : undefined;
      }
      const isSimple = chat.state === 'open' && !sourceOf(chat, optionsOf(call).replyTo);
      if (isSimple) return Promise.resolve(succeeded({ ...call, poolId: chat.main.room.id }));
      const sent = turns.run(() => list.whileOpen(chat.partner, (it) => send(engine, it, call)));
      return sent.then((result) => result ?? failed('CHAIN_UNKNOWN'));
    },
  };
}

function poolPart(
  engine: FeatureContext,
  list: ChatList,
  turns: Turns,
  part: ChatRoom,
): PoolPartOf<typeof chats> {
  const { room } = part;
  let wasChatUntil: PersonView | undefined;
  return {
    marker: part.marker,
    summary: (view) => part.summary(view),
    // The chat shows all entries of a pool that it has replaced.
    hasWork: () => room.isMember && !!list.of(room.id)?.others.includes(part),
    view: () => {
      const { third } = room.authors.openedChat ?? {};
      const isTold = third !== undefined && room.keeping.chatClosedTo(third) !== undefined;
      wasChatUntil = reuseIfEqual(wasChatUntil, isTold ? room.people.person(third) : undefined);
      return wasChatUntil ? { wasChatUntil } : {};
    },
    actions: { startChat: (userId) => turns.run(() => startChat(engine, list, room, userId)) },
    // A pool that has given way has no messages, and its id must go on leading to the chat.
    outlastsLeaving: () => !part.wasJoined && !!list.of(room.id)?.others.includes(part),
    whispersInUse: () => list.chats().flatMap((chat) => uncopiedIn(engine, chat, room.id)),
    onShown: (entryIds) => {
      const chat = list.of(room.id);
      for (const [poolId, ids] of chat ? guestsOf(chat) : [])
        markRead(engine, poolId, entryIds === 'all' ? ids : entryIds);
    },
  };
}

async function startChat(
  engine: FeatureContext,
  list: ChatList,
  shared: Room,
  userId: Id,
): Acted<{ readonly poolId: Id }> {
  await shared.allEntries();
  list.chosenIn.set(userId, shared.id);
  const existing = list.with(userId);
  if (existing !== undefined) return succeeded({ poolId: existing.main.room.id });
  const role = shared.members.all().get(userId)?.entry.role;
  if (role === undefined || userId === shared.userId) return failedFinally('WHISPER_NO_RECIPIENT');
  const threads = list.threads().filter(({ partner }) => partner === userId);
  const invite = newestInvite(threads, false);
  const accepted = invite && (await acceptChat(engine, shared, invite));
  if (accepted !== undefined) return accepted;
  return list.pool(shared.id)?.reaches(userId)
    ? createChat(engine, shared, userId)
    : failed('POOL_OWNERS_WRITE');
}

/** [CHAT-6] The chat's whispers in a pool, until this device has a copy of each. Only the whole thread says what belongs to it. */
function uncopiedIn({ rooms }: FeatureContext, { main, threads }: Chat, poolId: Id): readonly Id[] {
  const isCopied = (whisper: Message) => {
    const [logKey, seq] = recordPlace(copyOf(main.copies, whisper)?.copyId ?? '');
    return seq < (rooms.get(main.room.id)?.logs.log(logKey)?.length ?? 0);
  };
  return threads
    .filter((it) => it.poolId === poolId && !it.messages.every(isCopied))
    .flatMap(({ invites, messages }) => [...invites, ...messages].map(({ id }) => id));
}

/** The other pools that store messages of the chat, each with the ids of those messages. */
function guestsOf({ threads, others }: Chat) {
  const whispered = threads.map((it) => [it.poolId, it.messages] as const);
  const replaced = others.map(({ room }) => [room.id, room.view().entries] as const);
  return [...whispered, ...replaced].map(
    ([poolId, entries]) => [poolId, entries.map(({ id }) => id)] as const,
  );
}

/** The pool that stores this entry of the chat, unless that is the chat's own. */
function sourceOf(chat: Chat, entryId: unknown): Id | undefined {
  return guestsOf(chat).find(([, ids]) => ids.includes(entryId as Id))?.[0];
}

function optionsOf({ args }: ActionCall): SendOptions {
  return args[1] ?? {};
}

/** [CHAT-3] Decides where a message goes while the chat is not open, or if it answers a message in another pool. */
async function send(engine: FeatureContext, chat: OpenChat, call: ActionCall): Acted<ActionCall> {
  const { main, through, partner, threads } = chat;
  const { replyTo, ...options } = optionsOf(call);
  const to = (room: Room, more: SendOptions) =>
    succeeded({ ...call, poolId: room.id, args: [call.args[0], { ...options, ...more }] });
  const thread = threads.find(({ poolId }) => poolId === through?.room.id);
  const answered = thread?.messages.find(({ id }) => id === replyTo)?.id;
  const answersOwn = replyTo !== undefined && main.room.entry(replyTo) !== undefined;
  // A record can only answer one in its own pool. If that is impossible, the message goes without its quote.
  if (chat.state === 'open' && answered === undefined) return to(main.room, {});
  if (main.hasPartner && answersOwn) return to(main.room, { replyTo });
  if (through === undefined) return failed('CHAT_ENDED');
  let invite = thread?.invites.at(-1)?.id;
  if (!main.hasPartner && (invite === undefined || !main.hasOpenInvite)) {
    const invited = await invitePartner(engine, chat);
    // Without a server, the message still travels beside an earlier invite, which is renewed later.
    if (!invited.ok && invite === undefined) return invited;
    if (invited.ok) invite = invited.value.entryId;
  }
  // The invite that the partner has used is gone, if it has expired as a message or was sent in another pool.
  if (invite === undefined) return to(main.room, {});
  return to(through.room, { whisperTo: partner, replyTo: answered ?? invite });
}
