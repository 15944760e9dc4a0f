// A pool in which members relay for each other and two devices are reported, and what this device relays.

import type { ClientView, MemberView, PoolView, Relaying } from '@rockpool/client-core';
import { ada, leo } from './example-members.ts';
import { me } from './own-devices.ts';

/** Longer than the time between two quick keys. */
const SAVING_MS = 150;
const other = { role: 'member', isMe: false, isRemovable: true, online: true } as const;
const browser = { kind: 'browser', isThis: false } as const;
const relayed = { ...browser, path: 'relayed', roundTripMs: 64 } as const;

const members: readonly MemberView[] = [
  {
    ...me,
    ...other,
    role: 'owner',
    isMe: true,
    isRemovable: false,
    devices: [
      { ...browser, deviceId: 'd1', isThis: true, path: 'direct' },
      { ...browser, deviceId: 'd6', kind: 'anchor', path: 'direct', roundTripMs: 9 },
    ],
  },
  {
    ...ada,
    ...other,
    devices: [
      { ...browser, deviceId: 'd2', name: 'Laptop', path: 'direct', roundTripMs: 21 },
      { ...relayed, deviceId: 'd3', kind: 'phone', throughDeviceId: 'd6' },
    ],
  },
  {
    ...leo,
    ...other,
    devices: [
      { ...relayed, deviceId: 'd4', kind: 'desktop', throughDeviceId: 'd2' },
      { ...browser, deviceId: 'e5', path: 'indirect' },
    ],
  },
];

export function reachingScenes(home: ClientView, pool: PoolView): Record<string, ClientView> {
  const reports = [
    { id: 'r1', kind: 'forged', person: leo, deviceId: 'd4' },
    { id: 'r2', kind: 'twoRecords', person: me, deviceId: 'd6', deviceName: 'attic' },
  ] as const;
  return { reaching: { ...home, pools: [{ ...pool, members, reports }] } };
}

/** The quota can be changed. The smallest ones are used up. */
export function fakeRelaying(view: () => ClientView) {
  let bytesPerDay = 5e9;
  const usedBytes = 730e6;
  const now = (): Relaying => {
    const counts = { bytesPerDay, usedBytes, resetMs: Date.UTC(2026, 10, 30), pairs: [] };
    if (bytesPerDay <= usedBytes) return { ...counts, pause: bytesPerDay === 0 ? 'off' : 'usedUp' };
    const pools = view().pools.filter((pool) => pool.members === members);
    return { ...counts, pairs: pools.map(({ id }) => ({ poolId: id, deviceIds: ['d2', 'd6'] })) };
  };
  return {
    relaying: async () => ({ ok: true, value: now() }) as const,
    setRelayQuota: async (bytes: number) => {
      await new Promise((saved) => setTimeout(saved, SAVING_MS));
      bytesPerDay = bytes;
      return { ok: true, value: undefined } as const;
    },
  };
}
