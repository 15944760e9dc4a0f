// [CHAT-3] The messages of a chat that travel as whispers in a shared pool, because the partner has a device that joins no chat
// by itself.

import { succeeded } from '../../../base/result.ts';
import type { FeatureContext } from '../../../engine/context.ts';
import type { Acted } from '../../../engine/feature.ts';
import type { Message } from '../../../pool/relations/aggregate-entry.ts';
import type { SendOptions } from '../../../pool/write-message.ts';
import { recordPlace } from '../../../records/logs/entry-id.ts';
import type { Id } from '../../../view/entries.ts';
import type { MemberView } from '../../../view/pool.ts';
import type { Chat, OpenChat } from '../chat-list.ts';
import { whisperInvite } from '../membership.ts';
import { copyOf } from './copies.ts';

type Whisper = Awaited<Acted<{ readonly poolId: Id; readonly options: SendOptions }>>;

export function joinsOnRequest(partner: MemberView | undefined): boolean {
  return partner?.devices.some(({ lacks }) => lacks?.includes('chats')) === true;
}

/** Resolves to undefined if the message goes into the chat's own pool. */
export async function asWhisper(
  engine: FeatureContext,
  { main, through, partner: userId, threads, state }: OpenChat,
  replyTo: Id | undefined,
): Promise<Whisper | undefined> {
  const shared = through?.openPool;
  const partner = shared?.view().members.find((it) => it.userId === userId);
  if (!shared || !joinsOnRequest(partner)) return undefined;
  const thread = threads.find(({ poolId }) => poolId === shared.id);
  const answered = thread?.messages.find(({ id }) => id === replyTo)?.id;
  const answersOwn = replyTo !== undefined && main.openPool.entry(replyTo) !== undefined;
  if ((state === 'open' && answered === undefined) || (main.hasPartner && answersOwn))
    return undefined;
  let invite = thread?.invites.at(-1)?.id;
  if (!main.hasPartner && (invite === undefined || !main.hasOpenInvite)) {
    const invited = await whisperInvite(engine, 'released', {
      openPool: main.openPool,
      shared,
      userId,
    });
    // Without a server, the message still travels beside an earlier invite.
    if (!invited.ok && invite === undefined) return invited;
    if (invited.ok) invite = invited.value.entryId;
  }
  // The invite that the partner has used is gone, if it has expired as a message or was sent in another pool.
  if (invite === undefined) return undefined;
  const options = { whisperTo: userId, replyTo: answered ?? invite };
  return succeeded({ poolId: shared.id, options });
}

/** [CHAT-6] The chat's whispers in a pool, until this device has a copy of each. Only the whole thread says what belongs to it. */
export function uncopiedIn(
  { openPools }: FeatureContext,
  { main, threads }: Chat,
  poolId: Id,
): readonly Id[] {
  const isCopied = (whisper: Message) => {
    const [logKey, seq] = recordPlace(copyOf(main.copies, whisper)?.copyId ?? '');
    return seq < (openPools.get(main.openPool.id)?.logs.log(logKey)?.length ?? 0);
  };
  return threads
    .filter((it) => it.poolId === poolId && !it.messages.every(isCopied))
    .flatMap(({ invites, messages }) => [...invites, ...messages].map(({ id }) => id));
}

/** [CHAT-6] The copies of the whispers that the person has read, each with its pool. */
export function copiesOfRead(
  { main: { openPool, copies }, threads }: Chat,
  isUnread: (poolId: Id, entryId: Id) => boolean,
) {
  return threads
    .flatMap(({ poolId, messages }) => messages.filter(({ id }) => !isUnread(poolId, id)))
    .flatMap((whisper) => copyOf(copies, whisper) ?? [])
    .map(({ copyId }) => [openPool.id, copyId] as const);
}
