// [POOL-15] Builds the list of log ends for the `pool.end` statement about a member. Each device and each renewal of
// keys adds two logs, so the ends may not all fit into the statement. An owner adds the remaining ends afterwards. A
// member who leaves can write nothing afterwards, and so first lists the ends in rulings, which the statement names.

import { type Bytes, type DeviceLogEnd, LOG_ENDS_MAX } from '@rockpool/protocol';
import { RULING_LOGS_MAX } from '@rockpool/protocol/conversation';
import { logKeyOf } from '../../records/logs/device-log.ts';
import type { OpenPool } from '../open-pool.ts';

/**
 * Returns the ends of a user's logs, the most important first. This device's logs lead, because other devices accept
 * its rulings only if they accept the log that contains them. The other logs follow, newest keys first.
 */
function endsOf(openPool: OpenPool, user: string): readonly DeviceLogEnd[] {
  const isOwn = (device: string) => Number(device === openPool.deviceId);
  return [...(openPool.members.all().get(user)?.devices ?? [])]
    .reverse()
    .sort(([a], [b]) => isOwn(b) - isOwn(a))
    .flatMap(([id, { device }]) =>
      openPool.logs.endsOf(id).map((end) => [device, ...end] as const),
    );
}

/**
 * Shortens a log end to what this device stores, for an owner who removes a member. The member may have named an end
 * beyond the log's last record, which would let them go on writing.
 */
function storedPart(openPool: OpenPool, end: DeviceLogEnd): readonly DeviceLogEnd[] {
  const [device, incarnation, count] = end;
  const log = openPool.logs.log(logKeyOf(device, incarnation));
  if (!log || Math.min(log.length, count) <= openPool.chainEnds.lastingCount(log.key)) return [];
  return [log.length < count ? [device, incarnation, log.length, log.head] : end];
}

/** Lists the ends of this user's logs in rulings, unless they all fit into one statement. Resolves with the rulings' ids. */
export async function writeOwnEndsAsRulings(openPool: OpenPool): Promise<readonly Bytes[]> {
  const all = endsOf(openPool, openPool.userId);
  const rulings: Bytes[] = [];
  for (let at = 0; all.length > LOG_ENDS_MAX && at < all.length; at += RULING_LOGS_MAX) {
    const logs = all.slice(at, at + RULING_LOGS_MAX);
    const record = await openPool.record(
      await openPool.writeSecond('ruling', { v: 1, keeps: 1, logs }),
    );
    if (record !== undefined) rulings.push(record.id);
  }
  return rulings;
}

/** Returns the log ends and rulings for the `pool.end` statement about a user (hex id). */
export function endsForMemberStatement(
  openPool: OpenPool,
  user: string,
  rulings: readonly Bytes[],
) {
  const ends = endsOf(openPool, user).flatMap((end) =>
    user === openPool.userId ? [end] : storedPart(openPool, end),
  );
  return {
    logs: ends.slice(0, LOG_ENDS_MAX - rulings.length),
    ...(rulings.length > 0 && { rulings }),
  };
}
