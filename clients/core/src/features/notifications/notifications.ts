// The actions by which a person chooses what they are told of.

import {
  type NotifyLevel,
  notifyLevelShape,
  pushAddressShape,
  type QuietHours,
  quietHoursShape,
} from '@rockpool/protocol/push';
import { failed, succeeded } from '../../base/result.ts';
import type { PoolRoom } from '../../pool/pool-room.ts';
import type { BrowserSubscription } from '../../view/account.ts';
import type { ActionResult } from '../../view/client.ts';
import type { OwnDevices } from '../own-devices/own-devices.ts';

export async function setNotifyLevel(room: PoolRoom, level?: NotifyLevel): Promise<ActionResult> {
  if (level !== undefined && notifyLevelShape(level)) return failed('PROTOCOL_MALFORMED');
  await room.values.setNotifyLevel(level);
  return succeeded();
}

export async function setQuietHours(own: OwnDevices, hours?: QuietHours): Promise<ActionResult> {
  if (hours !== undefined && quietHoursShape(hours)) return failed('PROTOCOL_MALFORMED');
  await own.values.set('quiet', 'hours', hours);
  return succeeded();
}

export async function pushKey(own: OwnDevices): Promise<ActionResult<Uint8Array | undefined>> {
  const keys = await own.push.serverKeys();
  return keys === undefined ? failed('OFFLINE') : succeeded(keys.vapid);
}

export async function setPushSubscription(
  own: OwnDevices,
  subscription?: BrowserSubscription,
): Promise<ActionResult> {
  if (subscription !== undefined) {
    const { endpoint, zone, key, auth } = subscription;
    const hasKeys = key.length === 65 && auth.length === 16;
    if (!hasKeys || pushAddressShape({ endpoint, zone })) return failed('PROTOCOL_MALFORMED');
  }
  await own.push.subscribe(subscription);
  return succeeded();
}
