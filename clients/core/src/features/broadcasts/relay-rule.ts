import type { AnnouncedBroadcast } from '@rockpool/protocol/live';
import type { LiveDeps } from '../../pool/live/topic.ts';

/** [CAST-9] Whether a device may send a broadcast to others. Both the sender and the listener check it. */
export function mayRelay(
  deps: Pick<LiveDeps, 'isOwner'>,
  { relays }: Pick<AnnouncedBroadcast, 'relays'>,
  source: string,
  device: string,
): boolean {
  return device === source || relays === 'members' || (relays === 'owners' && deps.isOwner(device));
}
