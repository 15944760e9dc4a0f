// Signs this device out, and revokes keys that the device has had.

import {
  encodeCbor,
  encodeEnvelope,
  findDevice,
  isDeviceActive,
  refuse,
  signInput,
} from '@rockpool/protocol';
import type { ActionResult } from '../base/result.ts';
import { succeeded } from '../base/result.ts';
import type { Account } from './account.ts';
import type { AccountContext } from './context.ts';
import { loadRetiredKeys } from './retired-keys.ts';
import { resultOf, type Submitted, submitUserChainEntry } from './submit-chain-entry.ts';

type Keys = Pick<Account, 'keys' | 'device'>;

/** Signs this device out on the servers and for other devices. The data stored on this device is not deleted. */
export async function signOut(context: AccountContext): Promise<ActionResult> {
  const account = context.account();
  if (account === undefined) return resultOf(refuse('AUTH_REQUIRED', 'this device has no account'));
  const retired = await revokeRetiredKeys(context);
  if (retired === 'offline' || !retired.ok)
    return succeedIfDeviceUnknown(context, resultOf(retired));
  return succeedIfDeviceUnknown(context, resultOf(await revokeKeys(context, account)));
}

/**
 * Treats a lost connection as success if the servers no longer know this device. A node may close the connection before
 * it confirms the chain entry that revokes the device.
 */
export function succeedIfDeviceUnknown(
  { session }: AccountContext,
  result: ActionResult,
): ActionResult {
  const isOffline = !result.ok && result.error.code === 'OFFLINE';
  return isOffline && session.view().isDeviceUnknown === true ? succeeded() : result;
}

/** Revokes the keys from before the last renewal, which a backup of this device may contain. */
export async function revokeRetiredKeys(context: AccountContext): Promise<Submitted> {
  const retired = await loadRetiredKeys(context.platform.store);
  return retired === undefined ? { ok: true, value: undefined } : revokeKeys(context, retired);
}

/**
 * Revokes keys with a chain entry that the keys themselves sign. No node or device accepts the keys afterwards. Also
 * succeeds if the keys are already revoked or expired.
 */
export async function revokeKeys(
  context: AccountContext,
  { keys, device }: Keys,
): Promise<Submitted> {
  const { platform, session } = context;
  const submitted = await submitUserChainEntry(context, async (state) => {
    const entry = findDevice(state, device);
    if (entry === undefined || !isDeviceActive(entry, session.nowMs()))
      return refuse('CHAIN_USED', 'the keys have ended already');
    const { ref: user, seq, head: prev } = state;
    const place = { v: 1, user, seq: seq + 1, prev, time: session.nowMs() };
    const chainEntry = encodeCbor({ ...place, kind: 'user.change', devices: [device] });
    const sig = await platform.keys.sign(keys, signInput('stmt', chainEntry));
    const sigs = [{ by: 'device' as const, device, sig }];
    return { ok: true, value: encodeEnvelope({ v: 1, link: chainEntry, sigs }) };
  });
  const hasEnded = submitted !== 'offline' && !submitted.ok && submitted.code === 'CHAIN_USED';
  return hasEnded ? { ok: true, value: undefined } : submitted;
}
