// Implements the action that switches a pool's mailbox on or off, and shows whether the servers offer a mailbox.

import { failed, succeeded } from '../../base/result.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { AsyncActionResult, DevicePluginOf } from '../../engine/feature.ts';
import { namespacesOf } from '../../mailbox/pool-namespaces.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { mailbox } from './api.ts';

export function start(
  _: FeatureContext,
  { mailbox: service }: SignIn,
): DevicePluginOf<typeof mailbox, OpenPool> {
  return {
    me: () => (typeof service.offer === 'object' ? { mailbox: service.offer } : {}),
    pool: (openPool) => ({
      actions: { setMailbox: (isOn) => set(openPool, isOn) },
    }),
  };
}

async function set(openPool: OpenPool, isOn: boolean): AsyncActionResult {
  if (!openPool.isOwner) return failed('POOL_OWNERS_ONLY');
  await namespacesOf(openPool).mail.components.switch.set(isOn === true);
  return succeeded();
}
