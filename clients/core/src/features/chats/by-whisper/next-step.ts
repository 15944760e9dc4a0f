// [CHAT-4] If both people have started a chat by whisper, each in a pool of their own, decides who joins the other.

import type { Chat } from '../chat-list.ts';
import type { Invite } from '../invites.ts';

/** Returns the invite that this device should accept, if any. */
export function nextStep(
  { main, through, invites }: Chat,
  mayTry: (invite: Invite) => boolean,
): Invite | undefined {
  if (main.hasPartner || main.waiting || through === undefined) return undefined;
  const theirs = invites.findLast(({ whisper }) => !whisper.mine);
  // If both people have an open invite, only the person whose pool has the higher id joins the other pool.
  const isUsable = theirs?.kind === 'released' && mayTry(theirs);
  return isUsable && (!main.hasOpenInvite || theirs.poolId < main.openPool.id) ? theirs : undefined;
}
