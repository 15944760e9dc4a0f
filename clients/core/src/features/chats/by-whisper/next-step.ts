// [CHAT-4] [CHAT-5] What a device does by itself for a chat of whispers in which the partner is missing.

import type { Chat } from '../chat-list.ts';
import type { Invite } from '../invites.ts';

/** Returns the invite that is to be followed, or `invite` if this person's is to be renewed. */
export function nextStep(
  { main, through, threads, invites }: Chat,
  mayTry: (invite: Invite) => boolean,
): Invite | 'invite' | undefined {
  if (main.hasPartner || main.waiting || through === undefined) return undefined;
  const [own, theirs] = [true, false].map((isMine) =>
    invites.findLast(({ whisper }) => whisper.mine === isMine),
  );
  // With two open invites, only the person whose pool has the higher id joins.
  const isUsable = theirs?.kind === 'released' && mayTry(theirs);
  if (isUsable && (!main.hasOpenInvite || theirs.poolId < main.room.id)) return theirs;
  // An invite that nobody has written after is not renewed, so that an ignored chat does not ask every week.
  const times = threads.flatMap(({ messages }) => messages.at(-1)?.timeMs ?? []);
  const isWanted = own !== undefined && Math.max(0, ...times) >= own.whisper.timeMs;
  return isWanted && !main.hasOpenInvite && !main.wasJoined ? 'invite' : undefined;
}
