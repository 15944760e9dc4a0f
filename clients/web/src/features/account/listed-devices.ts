import type { Me, OwnDeviceView } from '@rockpool/client-core';

/** All devices that the person can remove; the expired ones last. */
export function listedDevices(me: Me | undefined): readonly OwnDeviceView[] {
  return [...(me?.devices ?? []), ...(me?.expiredDevices ?? [])];
}
