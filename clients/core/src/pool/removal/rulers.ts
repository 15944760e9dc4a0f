// Decides who may keep or disown a pool's unconfirmed records, and creates the `Review` that asks those users.

import { toHex } from '@rockpool/protocol';
import type { Scope } from '../../base/scope.ts';
import type { StoredRecord } from '../../records/logs/device-log.ts';
import { deviceOf, shownTime } from '../../records/logs/device-log.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import type { Members } from '../members/members.ts';
import type { People } from '../members/people.ts';
import type { RecordAuthors } from '../members/record-authors.ts';
import type { Keeping } from '../rules/keeping.ts';
import type { Rules } from '../rules/rules.ts';
import type { ChainEnds } from './chain-ends.ts';
import type { ReviewDeps } from './review.ts';
import { Review } from './review.ts';

interface OpenPool {
  readonly chainEnds: ChainEnds;
  readonly members: Members;
  readonly authors: RecordAuthors;
}

/**
 * [REC-16] Returns true if a ruling counts for this log. It must cite the removal or a later chain entry. If the chain
 * has ended the ruling's own log, it must also lie before that end. So a removed device can rule neither on itself nor
 * on a device that rules on it.
 */
export function mayRule(
  { chainEnds, members, authors }: OpenPool,
  ruling: Pick<StoredRecord, 'header' | 'logKey'>,
  logKey: string,
): boolean {
  const { header } = ruling;
  const device = deviceOf(ruling.logKey);
  const subject = chainEnds.subjectOf(logKey, header.poolSeq);
  if (subject === undefined || header.poolSeq < subject.sinceSeq) return false;
  const ownEnd = chainEnds.endOf(ruling.logKey);
  // A lost device's logs get their end only after the device that removed it has synced the pool. Until then, the
  // rulings that the lost device wrote before its removal must stay valid.
  const isInTime = members.mayWrite(device) || members.wroteInTime(device, header.ms);
  const counts = ownEnd === undefined ? isInTime : header.seq < ownEnd.count;
  if (!counts || members.isTemporary(header.device)) return false;
  return subject.isDevice
    ? authors.userOf(device) === subject.user && device !== subject.id
    : authors.citesOwnership(ruling);
}

/** Returns true if a device (hex id) may currently rule on the log. */
function mayRuleNow({ chainEnds, members }: OpenPool, device: string, logKey: string): boolean {
  const [subject, found] = [chainEnds.subjectOf(logKey), members.device(device)];
  if (!subject || found?.entry.capability !== 'full' || !members.mayWrite(device)) return false;
  const user = toHex(found.user[1]);
  return subject.isDevice ? user === subject.user : members.all().get(user)?.entry.role === 'owner';
}

interface PoolForReview extends OpenPool {
  readonly scope: Scope;
  readonly userId: string;
  readonly deviceId: string;
  readonly logs: PoolLogs;
  readonly keeping: Keeping;
  readonly rules: Rules;
  readonly people: People;
  changed(): void;
  onReadFailed(cause: unknown): void;
}

export function createReview(
  openPool: PoolForReview,
  writeRuling: ReviewDeps['writeRuling'],
): Review {
  const { scope, logs, chainEnds, keeping, changed } = openPool;
  return new Review({
    ...{ scope, platform: scope.platform, logs, chainEnds, changed },
    device: openPool.deviceId,
    user: openPool.userId,
    signingPoint: (device) => openPool.members.device(toHex(device))?.sign,
    citesOwnership: (record) => openPool.authors.citesOwnership(record),
    isGone: (record) =>
      shownTime(record).ms < openPool.rules.expiredBeforeMs(scope.nowMs()) ||
      logs.showsRetraction(record),
    messageWithId: async (id) => {
      const record = await logs.reader.find(id);
      const author = record && openPool.authors.authorOf(record);
      if (record === undefined || author === undefined) return undefined;
      return { author: openPool.people.person(author).name, timeMs: shownTime(record).ms };
    },
    isShutOut: (device) => openPool.members.device(device)?.revocation?.isShutOut === true,
    sentTo: (device, records) => keeping.sentTo(device, records),
    unconfirmedRules: () => openPool.rules.unconfirmed,
    expiredBeforeMs: () => keeping.deletedBeforeMs,
    person: (user) => openPool.people.person(user),
    hasSay: (device, logKey) => mayRuleNow(openPool, device, logKey),
    writeRuling,
    failed: openPool.onReadFailed,
  });
}
