// [CHAT-4] Decides what a device does automatically for a whisper-based chat whose partner is not in the chat's pool.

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
