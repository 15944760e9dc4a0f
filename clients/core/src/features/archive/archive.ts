// Connects the export and import actions to the engine.

import { succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import type { archive } from './api.ts';
import { failed } from './api.ts';
import { exportPools } from './export-pools.ts';
import { importPools } from './import-pools.ts';

export function start(engine: FeatureContext): DevicePluginOf<typeof archive> {
  return {
    actions: {
      exportPools: async () => succeeded(await exportPools(engine)),
      importPools: async (files, onProgress) => {
        const report = await importPools(engine, files, onProgress);
        return report ? succeeded(report) : failed('IMPORT_NOTHING');
      },
    },
  };
}
