// [CHAT-2] Finds the whispers that belong to a private chat: its invites, and all direct or indirect replies to an
// invite.

import type { Message } from '../../../pool/relations/aggregate-entry.ts';
import type { Id, TextEntry } from '../../../view/entries.ts';

/** A thread has the whispers of a private chat in one pool. Both lists are sorted oldest first. */
export interface Thread {
  readonly poolId: Id;
  readonly partner: Id;
  readonly invites: readonly TextEntry[];
  readonly messages: readonly Message[];
}

/** `partners` are the people with whom this person has a chat. */
export function threadsIn(
  poolId: Id,
  whispers: readonly Message[],
  partners: Pick<ReadonlySet<Id>, 'has'>,
): readonly Thread[] {
  const threads = new Map<Id, Thread & { invites: TextEntry[]; messages: Message[] }>();
  const included = new Set<Id | undefined>();
  // A reply is never older than the message that it answers, but both may have the same time.
  const inOrder = (a: Message, b: Message) =>
    a.timeMs - b.timeMs ||
    Number(a.replyTo?.entryId === b.id) - Number(b.replyTo?.entryId === a.id);
  for (const entry of whispers.toSorted(inOrder)) {
    const partner = (entry.mine ? entry.whisperTo : entry.author)?.userId;
    const isInvite = entry.kind === 'text' && entry.isChatInvite;
    if (partner === undefined) continue;
    // Replies must stay in the chat when the whisper that they answer is deleted or expires.
    const isGone = entry.replyTo && (entry.replyTo.kind ?? 'retracted') === 'retracted';
    const answersGone = isGone && partners.has(partner);
    if (!isInvite && !answersGone && !included.has(entry.replyTo?.entryId)) continue;
    const thread = threads.get(partner) ?? { poolId, partner, invites: [], messages: [] };
    threads.set(partner, thread);
    included.add(entry.id);
    if (isInvite) thread.invites.push(entry);
    else thread.messages.push(entry);
  }
  return [...threads.values()];
}
