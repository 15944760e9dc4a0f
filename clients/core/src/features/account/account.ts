// Connects the account's actions (passkeys, revoking devices, closing the account) to the engine.

import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import type { account } from './api.ts';
import { addPasskey, createPasskey, removePasskey } from './change-account.ts';
import { closeAccount } from './close-account.ts';
import { completeRemovals, revokeDevices } from './shut-out.ts';

export function start(engine: FeatureContext): DevicePluginOf<typeof account> {
  return {
    actions: {
      shutOutDevice: (device, passkey, others = [], paperKey) =>
        revokeDevices(engine, [device, ...others], passkey, paperKey),
      completeRemovals: (paperKey) => completeRemovals(engine, paperKey),
      createPasskey: () => createPasskey(engine),
      addPasskey: (passkey, paperKey) => addPasskey(engine, passkey, paperKey),
      removePasskey: (passkey, paperKey) => removePasskey(engine, passkey, paperKey),
      closeAccount: (paperKey) => closeAccount(engine, paperKey),
    },
  };
}
