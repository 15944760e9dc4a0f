// [POOL-15] The entries of the `pool.end` about a member. Each renewal of keys adds two logs, so after some years they do not
// all fit. Owners name the rest afterwards. Whoever leaves can add nothing later, and so lists them in rulings beforehand.

import { type Bytes, LOG_ENDS_MAX, type LogEnd, toHex } from '@rockpool/protocol';
import { RULING_LOGS_MAX } from '@rockpool/protocol/conversation';
import { logIdOf } from '../../records/logs/device-log.ts';
import type { End } from '../../records/logs/log-ends.ts';
import type { Room } from '../room.ts';
import { mixedEntry, rulingEntry } from './end-names.ts';

/**
 * This device's logs come first, because its rulings count only for those who accept the log that has them. Those of the newest
 * keys follow.
 */
function endsOf(room: Room, user: string): readonly (readonly [logKey: string, End])[] {
  const isOwn = (device: string) => Number(device === room.deviceId);
  return [...(room.members.all().get(user)?.devices.keys() ?? [])]
    .reverse()
    .sort((a, b) => isOwn(b) - isOwn(a))
    .flatMap((device) =>
      room.logs
        .endsOf(device)
        .map(([log, count, id]) => [`${device}/${toHex(log)}`, { count, id }] as const),
    );
}

/** Lists the ends of this person's logs in rulings, unless a statement has room for them. Resolves with the rulings' ids. */
export async function ruleOnOwnLogs(room: Room): Promise<readonly Bytes[]> {
  const all = endsOf(room, room.userId).map(
    ([logKey, { count, id }]) => [...logIdOf(logKey), count, id] as const,
  );
  const rulings: Bytes[] = [];
  for (let at = 0; all.length > LOG_ENDS_MAX && at < all.length; at += RULING_LOGS_MAX) {
    const logs = all.slice(at, at + RULING_LOGS_MAX);
    const record = await room.record(await room.writeSecond('ruling', { v: 1, keeps: 1, logs }));
    if (record !== undefined) rulings.push(record.id);
  }
  return rulings;
}

/** `user` is hex. */
export function entriesOfMember(room: Room, user: string, rulings: readonly Bytes[]): LogEnd[] {
  const named = endsOf(room, user).slice(0, LOG_ENDS_MAX - rulings.length);
  return [...named.map(mixedEntry), ...rulings.map(rulingEntry)];
}
