// Lists the account's devices for the dialogs that remove them.

import type { Me, OwnDeviceView } from '@rockpool/client-core';

/** Returns all devices that the person can remove, with the expired devices last. */
export function listedDevices(me: Me | undefined): readonly OwnDeviceView[] {
  return [...(me?.devices ?? []), ...(me?.expiredDevices ?? [])];
}
