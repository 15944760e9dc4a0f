// Connects the pool backup's actions to the engine, and switches the backup on in a pool that is made from a pool with
// a backup.

import { succeeded } from '../../base/result.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { namespacesOf } from '../../mailbox/pool-namespaces.ts';
import { type backup, failed } from './api.ts';

export function start(): DevicePluginOf<typeof backup> {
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
        onMadeFrom: async (other) => other.backup?.isOn && backup.components.setting.set(true),
      };
    },
  };
}
