// Defines the signed announcement with which a device tells a whole pool what it is doing at the moment. Announcements
// are never stored.

import type { Bytes } from '../encoding/bytes.ts';
import { encodeCbor } from '../encoding/cbor.ts';
import { signInput } from '../encoding/hash.ts';
import type { ChannelFrame } from '../peer/channel-frames.ts';

export type LiveAnnouncement = Extract<ChannelFrame, { type: 'announcement' }>;

export function announcementSignInput(
  pool: Bytes,
  { from, topic, time, life, body }: Omit<LiveAnnouncement, 'type' | 'sig'>,
): Bytes {
  return signInput('announcement', pool, encodeCbor([from, topic, time, life, body]));
}
