// Who has the say on the unconfirmed records of a pool, and the review in which they are asked.

import { toHex } from '@rockpool/protocol';
import { deviceOf, type HeldRecord, shownTime } from '../records/logs/device-log.ts';
import type { PoolLogs } from '../records/logs/pool-logs.ts';
import { Review, type ReviewHost } from './removal/review.ts';
import type { RoomParts } from './room-parts.ts';

/**
 * [REC-16] A ruling must cite the removal or a later link, and lie within the end that the chain gives its own log. So no
 * removed device can rule on itself, or on another one that rules on it.
 */
export function mayRule(
  { chainEnds, members, authors }: RoomParts,
  ruling: Pick<HeldRecord, 'header' | 'logKey'>,
  logKey: string,
): boolean {
  const { header } = ruling;
  const device = deviceOf(ruling.logKey);
  const subject = chainEnds.subjectOf(logKey);
  if (subject === undefined || header.poolSeq < subject.sinceSeq) return false;
  const ownEnd = chainEnds.endOf(ruling.logKey);
  const counts = ownEnd === undefined ? members.mayWrite(device) : header.seq < ownEnd.count;
  if (!counts || members.isTemporary(header.device)) return false;
  return subject.isDevice
    ? authors.userOf(device) === subject.user && device !== subject.id
    : authors.citesOwnership(ruling);
}

export function createReview(
  room: RoomParts,
  logs: PoolLogs,
  events: Pick<ReviewHost, 'writeRuling' | 'changed' | 'failed'>,
): Review {
  const { host, self, userId, members, chainEnds, keeping, entries } = room;
  return new Review({
    ...events,
    platform: host.platform,
    logs,
    chainEnds,
    device: toHex(self.device),
    user: userId,
    signingPoint: (device) => members.device(toHex(device))?.sign,
    messageWithId: async (id) => {
      const record = await logs.reader.find(id);
      const author = record && room.authors.userOf(deviceOf(record.logKey));
      if (record === undefined || author === undefined) return undefined;
      return { author: entries.people.person(author).name, timeMs: shownTime(record).ms };
    },
    sentTo: (device, records) => keeping.sentTo(device, records),
    expiredBeforeMs: () => keeping.deletedBeforeMs,
    person: (user) => entries.people.person(user),
    hasSay: (device, logKey) => {
      const [subject, found] = [chainEnds.subjectOf(logKey), members.device(device)];
      if (!subject || found?.entry.capability !== 'full' || !members.mayWrite(device)) return false;
      const user = toHex(found.user[1]);
      return subject.isDevice
        ? user === subject.user
        : members.all().get(user)?.entry.role === 'owner';
    },
  });
}
