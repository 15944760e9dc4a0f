// Connects the pool backup's actions to the engine.

import { succeeded } from '../../base/result.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { namespacesOf } from '../../mailbox/pool-namespaces.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { type backup, failed } from './api.ts';

export function start(): DevicePluginOf<typeof backup, OpenPool> {
  return {
    pool: (openPool) => {
      const { backup } = namespacesOf(openPool);
      return {
        actions: {
          setBackup: async (isOn) => {
            if (!openPool.isOwner) return failed('POOL_OWNERS_ONLY');
            return (await backup.set(isOn)) ? succeeded() : failed('BACKUP_ABSENT');
          },
          repairBackup: async () => {
            if (!openPool.isOwner) return failed('POOL_OWNERS_ONLY');
            return (await backup.repair()) ? succeeded() : failed('BACKUP_DOWN');
          },
        },
      };
    },
  };
}
