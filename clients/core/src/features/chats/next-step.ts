// [CHAT-4, CHAT-5] What a device does by itself for a chat in which the partner is missing. Pure.

import type { Id } from '../../view/entries.ts';

export interface Waiting {
  /** The id of this person's pool for the chat. */
  readonly ownId: Id;
  readonly hasOpenInvite: boolean;
  /** The partner has been in that pool, and has left it. */
  readonly wasLeft: boolean;
  /** The pool to which the partner has invited, unless that invite is known not to work. */
  readonly theirId: Id | undefined;
  /** When this person's newest invite and the newest message of either person were written. */
  readonly invitedMs: number | undefined;
  readonly writtenMs: number | undefined;
}

export function nextStep(chat: Waiting): 'join' | 'invite' | undefined {
  const { ownId, theirId, hasOpenInvite, invitedMs, writtenMs = 0 } = chat;
  // With two open invites, only the person whose pool has the higher id joins.
  if (theirId !== undefined && (!hasOpenInvite || theirId < ownId)) return 'join';
  // An invite that nobody has written after is not renewed, so that an ignored chat does not ask every week.
  const isWanted = invitedMs !== undefined && writtenMs >= invitedMs;
  return isWanted && !hasOpenInvite && !chat.wasLeft ? 'invite' : undefined;
}
