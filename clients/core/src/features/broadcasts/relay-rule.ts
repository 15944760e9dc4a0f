import type { AnnouncedBroadcast } from '@rockpool/protocol/live';
import type { LiveHost } from '../../pool/live/topic.ts';

/** [CAST-9] Whether a device may send a broadcast to others. Both the sender and the listener check it. */
export function mayRelay(
  host: Pick<LiveHost, 'isOwner'>,
  { relays }: Pick<AnnouncedBroadcast, 'relays'>,
  source: string,
  device: string,
): boolean {
  return device === source || relays === 'members' || (relays === 'owners' && host.isOwner(device));
}
