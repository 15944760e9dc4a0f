// Gives this device new keys if somebody may have a copy of the current ones, or if the device has become, or stopped
// being, an always-on device. The former keys then sign the chain entry that revokes them.

import {
  type Bytes,
  bytes,
  decodeCbor,
  encodeCbor,
  equalBytes,
  map,
  oneOf,
  text,
} from '@rockpool/protocol';
import { rowKeys } from '../base/store/row-keys.ts';
import type { Account } from './account.ts';
import type { AccountContext } from './context.ts';
import { hasDeviceKindChanged, renewDevice } from './renew-device.ts';
import { retireKeys } from './retired-keys.ts';
import { revokeKeys, revokeRetiredKeys } from './sign-out.ts';
import { isTemporaryDevice } from './temporary-device.ts';

export interface ExposedKeysDeps extends AccountContext {
  /** Switches this device to the new keys in `account`. */
  replaceDevice(account: Account): Promise<void>;
}

const formerSchema = map({ v: oneOf(1), keys: text(64), device: bytes(32) });
const ROW_BYTES_MAX = 256;

/** If the device goes offline midway, the next call finishes the replacement. */
export async function replaceExposedKeys(deps: ExposedKeysDeps): Promise<void> {
  const { platform, session, writer } = deps;
  if (!session.online || isTemporaryDevice(deps)) return;
  await revokeFormerKeys(deps);
  const account = deps.account();
  if (account === undefined) return;
  if (!hasDeviceKindChanged(deps) && !(await platform.keys.isExposed?.(account.keys))) return;
  // The keys from before the last renewal are revoked too, because they are no better protected.
  const retired = await revokeRetiredKeys(deps);
  if (retired === 'offline' || !retired.ok) return;
  const renewed = await renewDevice(deps, account);
  if (renewed === 'offline' || !renewed.ok) return;
  const { keys, device } = account;
  // The former keys are noted for revocation first, so that the next run revokes them if the tab is closed here.
  await writer.put(rowKeys.formerKeys, encodeCbor({ v: 1, keys, device }));
  await retireKeys(deps, account);
  await deps.replaceDevice(renewed.value);
  await revokeFormerKeys(deps);
}

async function revokeFormerKeys(context: AccountContext): Promise<void> {
  const { platform, session, writer } = context;
  const row: Bytes | undefined = await platform.store.get(rowKeys.formerKeys);
  const former = row && decodeCbor(row, formerSchema, ROW_BYTES_MAX);
  const account = context.account();
  if (!former?.ok || account === undefined) return;
  const { keys, device } = former.value;
  // If the ids are equal, the tab was closed before the device switched to the new keys.
  if (equalBytes(device, account.device)) return;
  if ((await session.connection('auth')) === undefined) return;
  const ended = await revokeKeys(context, former.value);
  if (ended === 'offline' || !ended.ok) return;
  await platform.keys.remove(keys);
  await writer.put(rowKeys.formerKeys, undefined);
}
