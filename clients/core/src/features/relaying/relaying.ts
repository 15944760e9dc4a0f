// Connects the actions for hiding this device's address and for its relay quota to the engine.

import { failed, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import type { relaying } from './api.ts';

export function start({
  paths,
  relayQuota,
  mesh,
}: FeatureContext): DevicePluginOf<typeof relaying> {
  return {
    actions: {
      hideAddress: (hides) => paths.hideAddress(hides).then(() => succeeded()),
      relaying: () => succeeded({ ...relayQuota.view(), pairs: mesh.relayedPairs() }),
      setRelayQuota: async (bytesPerDay) =>
        (await relayQuota.set(bytesPerDay)) ? succeeded() : failed('SIZE_INVALID'),
    },
  };
}
