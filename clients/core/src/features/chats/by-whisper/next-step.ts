// [CHAT-4] What a device does by itself for a chat of whispers in which the partner is missing.

import type { Chat } from '../chat-list.ts';
import type { Invite } from '../invites.ts';

/** Returns the invite that is to be followed. */
export function nextStep(
  { main, through, invites }: Chat,
  mayTry: (invite: Invite) => boolean,
): Invite | undefined {
  if (main.hasPartner || main.waiting || through === undefined) return undefined;
  const theirs = invites.findLast(({ whisper }) => !whisper.mine);
  // With two open invites, only the person whose pool has the higher id joins.
  const isUsable = theirs?.kind === 'released' && mayTry(theirs);
  return isUsable && (!main.hasOpenInvite || theirs.poolId < main.openPool.id) ? theirs : undefined;
}
