// Stores whether the person has pinned or archived a pool, in the values that their devices share.

import { succeeded } from '../../base/result.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import type { poolList } from './api.ts';

/** [OWN-12] A pool without a stored value is neither pinned nor archived. */
export function start(_: FeatureContext, { values }: SignIn): DevicePluginOf<typeof poolList> {
  return {
    pool: (openPool) => ({
      actions: {
        setListPlace: async (place) => {
          await values.set('list', openPool.id, place === 'usual' ? undefined : { v: 1, place });
          return succeeded();
        },
      },
      view: () => {
        const { listPlace } = openPool.values;
        return listPlace === undefined ? {} : { listPlace };
      },
    }),
  };
}
