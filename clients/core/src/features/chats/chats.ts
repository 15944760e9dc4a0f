import { succeeded } from '../../base/result.ts';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import { Turns } from '../../base/turns.ts';
import type { ActionCall, EngineContext } from '../../engine/context.ts';
import type { Acted, PartOf } from '../../engine/feature.ts';
import type { Message } from '../../pool/notes/marked-entry.ts';
import type { PoolRoom } from '../../pool/pool-room.ts';
import { failedFinally, type SendOptions } from '../../pool/write-message.ts';
import { recordPlace } from '../../records/logs/entry-id.ts';
import type { Id, PersonView } from '../../view/entries.ts';
import { type chats, failed } from './api.ts';
import { type Chat, ChatList } from './chat-list.ts';
import { copyOf } from './chat-room.ts';
import { FollowUp } from './follow-up.ts';
import { acceptChat, createChat, invitePartner } from './membership.ts';
import { Resender } from './resender.ts';
import { ShownChats } from './shown-chats.ts';
import { newestInvite } from './threads.ts';

/** The actions that send a message. Their second argument is a `SendOptions`. */
const SENDING = new Set(['sendText', 'offerFile']);

export function start(engine: EngineContext): PartOf<typeof chats> {
  const list = new ChatList(engine.rooms);
  const shown = new ShownChats();
  // Inviting and joining run one after another, so that neither is done twice for one chat.
  const turns = new Turns();
  const followUp = new FollowUp(engine, list, turns);
  const resender = new Resender(engine);
  return {
    stop: () => followUp.stop(),
    pool: (room) => {
      let wasChatUntil: PersonView | undefined;
      return {
        marker: list.add(room).marker,
        view: () => {
          const { third } = room.authors.openedChat ?? {};
          const isTold = third !== undefined && room.keeping.chatClosedTo(third) !== undefined;
          wasChatUntil = reuseIfEqual(wasChatUntil, isTold ? room.people.person(third) : undefined);
          return wasChatUntil ? { wasChatUntil } : {};
        },
        actions: { startChat: (userId) => turns.run(() => startChat(engine, list, room, userId)) },
        // A pool that has given way has no messages, and its id must go on leading to the chat.
        outlastsLeaving: () =>
          list.of(room.id)?.others.some((it) => it.room === room && !it.wasJoined) === true,
        whispersInUse: () => list.chats().flatMap((chat) => uncopiedIn(chat, room.id)),
        onShown: (entryIds) => {
          const chat = list.of(room.id);
          for (const [source, ids] of chat ? guestsOf(engine, chat) : [])
            source.unread.markShown(entryIds === 'all' ? ids : entryIds);
        },
      };
    },
    pools: (pools) => {
      const threads = list.threads();
      const all = list.chats(threads);
      followUp.onChanged(all, threads);
      resender.onChanged(all);
      return shown.show(pools, {
        threads,
        isBlocked: (userId) => list.isBlocked(userId),
        wasWhisper: (poolId, entryId) =>
          engine.rooms.get(poolId)?.logs.isSecond(recordPlace(entryId)[0]) === true,
        chats: all.map(({ main, partner, state, others }) => ({
          poolId: main.room.id,
          partner: main.room.people.person(partner),
          copies: main.copies,
          state,
          replaces: others.map((it) => it.room.id),
        })),
      });
    },
    redirect: (call) => {
      const chat = list.of(call.poolId);
      if (chat === undefined) return undefined;
      if (!SENDING.has(call.action)) {
        const source = sourceOf(engine, chat, call.args[0]);
        return source && Promise.resolve(succeeded({ ...call, poolId: source.id }));
      }
      const isSimple = chat.state === 'open' && !sourceOf(engine, chat, optionsOf(call).replyTo);
      if (isSimple) return Promise.resolve(succeeded({ ...call, poolId: chat.main.room.id }));
      return turns.run(() => send(engine, list.of(call.poolId) ?? chat, call));
    },
  };
}

async function startChat(
  engine: EngineContext,
  list: ChatList,
  shared: PoolRoom,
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
  return list.reaches(shared, userId)
    ? createChat(engine, shared, userId)
    : failed('POOL_OWNERS_WRITE');
}

/** [CHAT-6] The chat's whispers in a pool, until this device has a copy of each. Only the whole thread says what belongs to it. */
function uncopiedIn({ main, threads }: Chat, poolId: Id): readonly Id[] {
  const isCopied = (whisper: Message) => {
    const [logKey, seq] = recordPlace(copyOf(main.copies, whisper)?.copyId ?? '');
    return seq < (main.room.logs.log(logKey)?.length ?? 0);
  };
  return threads
    .filter((it) => it.poolId === poolId && !it.messages.every(isCopied))
    .flatMap(({ invites, messages }) => [...invites, ...messages].map(({ id }) => id));
}

/** The other pools that store messages of the chat, each with the ids of those messages. */
function guestsOf({ rooms }: EngineContext, { threads, others }: Chat) {
  const whispered = threads.map((it) => [rooms.get(it.poolId), it.messages] as const);
  const replaced = others.map(({ room }) => [room, room.entries.newest()] as const);
  return [...whispered, ...replaced].flatMap(([room, entries]) =>
    room ? [[room, entries.map(({ id }) => id)] as const] : [],
  );
}

/** The pool that stores this entry of the chat, unless that is the chat's own. */
function sourceOf(engine: EngineContext, chat: Chat, entryId: unknown): PoolRoom | undefined {
  return guestsOf(engine, chat).find(([, ids]) => ids.includes(entryId as Id))?.[0];
}

function optionsOf({ args }: ActionCall): SendOptions {
  return args[1] ?? {};
}

/** [CHAT-3] Decides where a message goes while the chat is not open, or if it answers a message in another pool. */
async function send(engine: EngineContext, chat: Chat, call: ActionCall): Acted<ActionCall> {
  const { main, through, partner, threads } = chat;
  const { replyTo, ...options } = optionsOf(call);
  const to = (room: PoolRoom, more: SendOptions) =>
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
