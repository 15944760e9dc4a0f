import type { Core } from '../core.ts';
import type { OwnDevices } from '../features/own-devices/own-devices.ts';
import type { ChainFollower } from './chain-follower.ts';
import type { DeviceExpiry } from './device-expiry.ts';
import type { Retries } from './retries.ts';

/** After each authentication: reads what this device has missed, and does what became due meanwhile. */
export function catchUp(
  core: Core & { readonly expiry: DeviceExpiry; readonly own: OwnDevices | undefined },
  follower: ChainFollower,
  retries: Retries,
): Promise<void> {
  return retries.run('all', async () => {
    const refused = await follower.readAll();
    if (refused === undefined) core.own?.firstSync.onPoolsRead();
    await core.expiry.check();
    await core.own?.followUp.run();
    await core.names.shareDevice();
    await follower.readMembersOfSmallPools();
    // Without a connection no retry is needed: the next authentication runs all this again.
    return refused === 'offline' ? undefined : refused;
  });
}
