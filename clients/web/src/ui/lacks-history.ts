// Estimates whether this device lacks part of a pool's history.

import type { Me, PoolView } from '@rockpool/client-core';
import { MAILBOX_ITEM_LIFE_MAX_MS } from '@rockpool/protocol/limits';

/**
 * Returns true if the pool's history has probably not arrived yet: the pool has other devices, but no name and no
 * message from anybody else.
 */
export function lacksHistory({ entries, members, hasInventedName, rules }: PoolView): boolean {
  // Under this rule a newcomer never gets the earlier history, so nothing is missing.
  if (rules?.history === 'sinceJoining') return false;
  const hasMessagesOfOthers = entries.some(
    ({ kind, mine }) => !mine && (kind === 'text' || kind === 'file'),
  );
  const others = members.flatMap(({ devices }) => devices).some(({ isThis }) => !isThis);
  return !hasMessagesOfOthers && others && hasInventedName === true;
}

/**
 * Returns true if the pool's early messages seem to be missing: they had already expired in the mailbox when this
 * device was added, and the device has no message from that time.
 */
export function lacksEarlyMessages(pool: PoolView, me: Me | undefined): boolean {
  const addedMs = me?.devices.find(({ deviceId }) => deviceId === me.deviceId)?.addedMs ?? 0;
  const mailSinceMs = addedMs - MAILBOX_ITEM_LIFE_MAX_MS;
  const { createdMs = Infinity, rules } = pool;
  const keepsAll = rules?.history !== 'sinceJoining' && !rules?.keptDays;
  if (createdMs >= mailSinceMs || pool.hasOlder || !keepsAll) return false;
  const oldest = pool.entries.find(({ kind }) => kind === 'text' || kind === 'file');
  return oldest === undefined || oldest.timeMs >= mailSinceMs;
}
