import type { PoolView } from '@rockpool/client-core';

/**
 * Whether the pool's history has probably not arrived yet: there is no name and nothing from anybody else,
 * although the pool has other devices.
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
