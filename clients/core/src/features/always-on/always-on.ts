// Connects the actions for always-on devices to the engine, and shows in a pool's view whether those devices keep the
// pool.

import { logOf } from '../../base/log.ts';
import { succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { alwaysOn } from './api.ts';
import { addServerAnchor, findServerAnchor } from './server-anchor.ts';

export function start(engine: FeatureContext): DevicePluginOf<typeof alwaysOn, OpenPool> {
  const notAsked = logOf(engine.platform, 'always-on').warning(
    'The servers were not asked for their device.',
  );
  return {
    actions: {
      hasServerAnchor: async () => (await findServerAnchor(engine).catch(notAsked)) !== undefined,
    },
    pool: (openPool) => ({
      view: () => (openPool.values.isKept ? {} : { isNotKept: true }),
      actions: {
        keepPool: (isKept) => openPool.values.setKept(isKept).then(() => succeeded()),
        addServerAnchor: () => addServerAnchor(engine, openPool),
      },
    }),
  };
}
