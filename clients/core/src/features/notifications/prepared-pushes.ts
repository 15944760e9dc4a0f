// [PER-14] Prepares encrypted pushes to other members, for a future device of this person to send. A new device may not
// be able to decrypt the pool's records yet, and so would not know the members' push subscriptions.

import { type Bytes, POOL_NAME_BYTES_MAX, toHex } from '@rockpool/protocol';
import { encodePush, type Push } from '@rockpool/protocol/push';
import { logOf } from '../../base/log.ts';
import { truncate } from '../../base/text/clean-text.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { Targets } from './borrowed-targets.ts';
import { HELPING_BROWSERS_MAX } from './limits.ts';
import { authorOfPush, encryptedPush, isChat, NO_ENTRY } from './push-bodies.ts';
import type { PushRecords } from './push-records.ts';
import { type Target, targetsIn } from './push-targets.ts';

/** A service worker shows these texts if its stored state has no translation. */
const FALLBACK_TEXTS = {
  newDevice: 'I have a new device. Please open Rockpool, so that it gets our messages.',
  written: 'New message',
} as const;

export type Saying = keyof typeof FALLBACK_TEXTS;

/** The map has the `push` records of each open pool. */
export const pushRecordsOf = new WeakMap<OpenPool, PushRecords>();

/** Returns whether the pool has other members but this device has read nothing from any of them. */
export function hasNoRecordsFromOthers(openPool: OpenPool): boolean {
  const others = openPool.isMember ? openPool.view().members.filter(({ isMe }) => !isMe) : [];
  return others.length > 0 && others.every(({ isNameUnknown }) => isNameUnknown);
}

/**
 * Plans the pushes to prepare. `basis` lists all their inputs, so that the caller runs `make` only after a change.
 * Returns undefined if this device knows no subscription in the pool: pushes that a better informed device has prepared
 * should then not be replaced.
 */
export function planPushes(openPool: OpenPool, says: Saying, countMax: number) {
  const records = pushRecordsOf.get(openPool);
  const known = records ? [...targetsIn(openPool, records).values()] : [];
  if (known.length === 0) return undefined;
  const isAsked = ({ isExpired, wishes: { level = 'all' } }: Target) =>
    !isExpired && (says === 'written' ? level === 'all' : level !== 'none');
  // Owners are asked first, because they can supply all keys. A member who joined later may lack the older ones.
  const rank = ({ member }: Target) => Number(member.role !== 'owner');
  const targets = known
    .filter(isAsked)
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, says === 'written' ? countMax : Math.min(countMax, HELPING_BROWSERS_MAX));
  const author = authorOfPush(openPool);
  const poolName = isChat(openPool) ? author : truncate(openPool.view().name, POOL_NAME_BYTES_MAX);
  const place = { pool: openPool.id, entry: NO_ENTRY, kind: 'text', poolName, author } as const;
  const message = { ...place, count: says === 'written' ? 1 : 0, text: FALLBACK_TEXTS[says] };
  const payload = encodePush({ message, says });
  const make = (target: Target) =>
    encryptedPush(openPool, target, payload).catch(
      logOf(openPool.deps.platform, 'notifications').warning(
        'A member has published an invalid key for pushes.',
      ),
    );
  const basis: readonly Bytes[] = [
    payload,
    ...targets.flatMap(({ record, wishes }) => [
      record.target?.address ?? new Uint8Array(0),
      wishes.rules,
    ]),
  ];
  return {
    basis,
    make: async () => (await Promise.all(targets.map(make))).flatMap((it) => (it ? [it] : [])),
  };
}

/** Returns the browsers that these prepared pushes would notify of a message. */
export function preparedTargets(openPool: OpenPool, pushes: readonly Push[]): Targets {
  const targets = new Map<string, Target>();
  for (const prepared of pushes) {
    const [userId, id] = [toHex(prepared.user[1]), toHex(prepared.device)];
    const member = openPool.view().members.find((it) => it.userId === userId);
    const writer = openPool.members.device(id);
    if (member === undefined || writer === undefined) continue;
    targets.set(`${userId}/${id}`, {
      ...{ pool: openPool.ref, member, writer, deviceId: openPool.members.newestId(id), prepared },
      ...{ record: {}, wishes: { version: 0, level: 'all', rules: prepared.rules } },
      ...{ isExpired: false, seemsOnline: false },
    });
  }
  return targets;
}
