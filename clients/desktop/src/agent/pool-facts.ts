// The facts about a pool that commands get.

import type { ClientView, FileEntry, Id, PoolView } from '@rockpool/client-core';
import type { AgentProgress, PoolSummary } from '../control/messages.ts';
import { reportsOf } from './reaching-facts.ts';

/** With "My devices". */
export function allPools({ pools, ownPool }: ClientView): readonly PoolView[] {
  return ownPool === undefined ? pools : [ownPool, ...pools];
}

/** Without "My devices". `kept` is left out for a person who has no always-on device. */
export function poolSummaries({ pools, me }: ClientView): readonly PoolSummary[] {
  const hasAnchor = me?.devices.some(({ kind }) => kind === 'anchor');
  return pools.map((pool) => ({
    ...poolSummary(pool),
    ...(hasAnchor && { kept: !pool.isNotKept }),
  }));
}

export function poolSummary(pool: PoolView): PoolSummary {
  return {
    id: pool.id,
    name: pool.name,
    members: pool.members.length,
    online: pool.members.filter(({ isMe, online }) => online && !isMe).length,
    devices: countOnlineDevices(pool),
    ...(pool.reports && { reports: reportsOf(pool) }),
  };
}

/** The number of other devices that are online in the pool, including other devices of the same person. */
export function countOnlineDevices(pool: PoolView): number {
  const devices = pool.members.flatMap((member) => member.devices);
  return devices.filter(({ isThis, path }) => !isThis && path !== 'offline').length;
}

/** How many names of awaited recipients are listed: a pool may have thousands of members. */
const AWAITED_MAX = 3;

/** The recipients of this person's files: the other members, or the person's own devices if there are no others. */
export function recipients(
  { members }: PoolView,
  only?: Id,
): Pick<AgentProgress, 'online' | 'awaited'> {
  const others = members.filter(({ isMe }) => !isMe);
  const devices = (others.length > 0 ? others : members).flatMap((member) => member.devices);
  const online = devices.filter(
    ({ deviceId, isThis, path }) =>
      !isThis && path !== 'offline' && deviceId === (only ?? deviceId),
  ).length;
  if (online > 0) return { online };
  return { online, awaited: others.slice(0, AWAITED_MAX).map(({ name }) => name) };
}

export function fileEntries(pool: PoolView | undefined): readonly FileEntry[] {
  return pool?.files ?? [];
}
