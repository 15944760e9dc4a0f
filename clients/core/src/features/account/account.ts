import type { FeatureContext } from '../../engine/context.ts';
import type { PartOf } from '../../engine/feature.ts';
import type { account } from './api.ts';
import { addPasskey, createPasskey, removePasskey } from './change-account.ts';
import { closeAccount } from './close-account.ts';
import { completeRemovals, shutOutDevices } from './shut-out.ts';

export function start(engine: FeatureContext): PartOf<typeof account> {
  return {
    actions: {
      shutOutDevice: (device, passkey, others = []) =>
        shutOutDevices(engine, [device, ...others], passkey),
      completeRemovals: () => completeRemovals(engine),
      createPasskey: () => createPasskey(engine),
      addPasskey: (passkey) => addPasskey(engine, passkey),
      removePasskey: (passkey) => removePasskey(engine, passkey),
      closeAccount: () => closeAccount(engine),
    },
  };
}
