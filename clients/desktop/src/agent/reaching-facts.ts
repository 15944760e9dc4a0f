// What commands get about paths, relaying and reports.

import {
  type ClientView,
  findMemberDevice,
  type MemberView,
  type PoolView,
  type Relaying,
} from '@rockpool/client-core';
import type { Connection, RelayingSummary, ReportSummary } from '../control/reaching-messages.ts';

/** An answer has a size limit. More reports follow when these are dismissed. */
const REPORTS_MAX = 10;

/** Only neighbours, so that the list stays short in a large pool. */
export function connectionsOf({ devices }: MemberView, { members }: PoolView): Connection[] {
  return devices.flatMap(({ deviceId, isThis, path, throughDeviceId, roundTripMs }) => {
    if (isThis || path === 'offline' || path === 'indirect') return [];
    const device = findMemberDevice(members, deviceId);
    if (device === undefined) return [];
    const through = findMemberDevice(members, throughDeviceId);
    return {
      device,
      path,
      ...(through && { through }),
      ...(roundTripMs !== undefined && { roundTripMs }),
    };
  });
}

export function reportsOf({ reports = [], members }: PoolView): ReportSummary[] {
  return reports.slice(0, REPORTS_MAX).map(({ id, kind, person, deviceId, deviceName }) => {
    const member = members.find(({ userId }) => userId === person.userId);
    return {
      id,
      kind,
      from: { id: person.userId, name: person.name },
      device: deviceId,
      ...(deviceName !== undefined && { deviceName }),
      isMine: member?.isMe === true,
      isRemovable: member?.isRemovable === true,
    };
  });
}

export function relayingSummary(
  { pairs, ...counts }: Relaying,
  pools: ClientView['pools'],
): RelayingSummary {
  return {
    ...counts,
    pairs: pairs.flatMap(({ poolId, deviceIds }) => {
      const pool = pools.find(({ id }) => id === poolId);
      if (pool === undefined) return [];
      const devices = deviceIds.flatMap((id) => findMemberDevice(pool.members, id) ?? []);
      return { pool: { id: pool.id, name: pool.name }, devices };
    }),
  };
}
