// [CHAT-3] Sends a chat's messages as whispers in a shared pool if the partner has a device that joins no chat
// automatically.

import { succeeded } from '../../../base/result.ts';
import type { FeatureContext } from '../../../engine/context.ts';
import type { AsyncActionResult } from '../../../engine/feature.ts';
import type { Message } from '../../../pool/relations/aggregate-entry.ts';
import type { SendOptions } from '../../../pool/write-message.ts';
import { positionOfEntry } from '../../../records/logs/entry-id.ts';
import type { Id } from '../../../view/entries.ts';
import type { MemberView } from '../../../view/pool.ts';
import type { Chat, OpenChat } from '../chat-list.ts';
import { whisperInvite } from '../membership.ts';
import { copyOf } from './copies.ts';

type Whisper = Awaited<AsyncActionResult<{ readonly poolId: Id; readonly options: SendOptions }>>;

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
    // If no server is reachable for a new invite, the message is still sent, as a reply to an earlier invite.
    if (!invited.ok && invite === undefined) return invited;
    if (invited.ok) invite = invited.value.entryId;
  }
  // A whisper must reply to an invite. There is none if the invite's whisper has expired or was sent in another pool.
  if (invite === undefined) return undefined;
  const options = { whisperTo: userId, replyTo: answered ?? invite };
  return succeeded({ poolId: shared.id, options });
}

/**
 * [CHAT-6] Returns the whispers in `poolId` that the chat still needs, because not all have a copy in the chat's own
 * pool yet. Whole threads are returned, because only the chain of replies shows that a whisper belongs to the chat.
 */
export function uncopiedIn(
  { openPools }: FeatureContext,
  { main, threads }: Chat,
  poolId: Id,
): readonly Id[] {
  const isCopied = (whisper: Message) => {
    const [logKey, seq] = positionOfEntry(copyOf(main.copies, whisper)?.copyId ?? '');
    return seq < (openPools.get(main.openPool.id)?.logs.log(logKey)?.length ?? 0);
  };
  return threads
    .filter((it) => it.poolId === poolId && !it.messages.every(isCopied))
    .flatMap(({ invites, messages }) => [...invites, ...messages].map(({ id }) => id));
}

/** [CHAT-6] Returns the pool id and entry id of the copy of each whisper that the person has read. */
export function copiesOfRead(
  { main: { openPool, copies }, threads }: Chat,
  isUnread: (poolId: Id, entryId: Id) => boolean,
) {
  return threads
    .flatMap(({ poolId, messages }) => messages.filter(({ id }) => !isUnread(poolId, id)))
    .flatMap((whisper) => copyOf(copies, whisper) ?? [])
    .map(({ copyId }) => [openPool.id, copyId] as const);
}
