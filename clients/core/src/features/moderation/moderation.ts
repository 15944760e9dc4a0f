// Connects the moderation actions to the engine, and shows a pool's open reports to its owners.

import { oneOf } from '@rockpool/protocol';
import { failed, succeeded } from '../../base/result.ts';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { DevicePluginOf, PoolPluginOf } from '../../engine/feature.ts';
import type { PoolWithLogs, PoolWithMessages } from '../../pool/open-pool.ts';
import type { moderation, Report } from './api.ts';
import { Reports } from './reports.ts';

export function start(): DevicePluginOf<typeof moderation, PoolWithMessages & PoolWithLogs> {
  return { pool: poolPlugin };
}

function poolPlugin(openPool: PoolWithMessages & PoolWithLogs): PoolPluginOf<typeof moderation> {
  const { values, review, authors } = openPool;
  const reports = new Reports(openPool);
  const dismissalOf = (id: string) => `${openPool.id}.${id}`;
  let shown: readonly Report[] = [];
  openPool.events.on('refused', (device, result) => reports.onRefused(device, result));
  openPool.events.on('membersChanged', () => reports.onMembersChanged());
  return {
    readers: [reports],
    hasWork: () => reports.isPending,
    view: ({ role }) => {
      const open = (role === 'owner' ? reports.current() : [])
        .filter(({ id }) => values.shared.get('report', dismissalOf(id), oneOf(0, 1)) !== 1)
        .map(({ id, kind, signer: deviceId }): Report => {
          const deviceName = openPool.deviceNames.of(deviceId);
          const person = openPool.people.person(authors.userOf(deviceId) ?? '');
          return { id, kind, person, deviceId, ...(deviceName !== undefined && { deviceName }) };
        });
      shown = reuseIfEqual(shown, open);
      return shown.length > 0 ? { reports: shown } : {};
    },
    actions: {
      ignore: (userId, how) => values.setIgnored(userId, how).then(() => succeeded()),
      dismissReport: async (reportId) => {
        if (openPool.view().reports?.some(({ id }) => id === reportId))
          await values.shared.set('report', dismissalOf(reportId), 1);
        return succeeded();
      },
      decideUnconfirmed: async (questionId, keeps) =>
        (await review.decide(questionId, keeps)) ? succeeded() : failed('MESSAGE_UNKNOWN'),
    },
  };
}
