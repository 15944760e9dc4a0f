// Decides which devices may relay a broadcast.

import type { AnnouncedBroadcast } from '@rockpool/protocol/live';
import type { LiveDeps } from '../../pool/live/topic.ts';

/** [CAST-9] Returns whether `device` may send the broadcast to others. Both the sender and the listener check this rule. */
export function mayRelay(
  deps: Pick<LiveDeps, 'isOwner'>,
  { relays }: Pick<AnnouncedBroadcast, 'relays'>,
  source: string,
  device: string,
): boolean {
  return device === source || relays === 'members' || (relays === 'owners' && deps.isOwner(device));
}
