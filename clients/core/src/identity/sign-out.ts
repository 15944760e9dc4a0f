// Signs this device out, and ends keys that it has had.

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

/** Signs this device out on the servers and for other devices. What is stored here stays. */
export async function signOut(context: AccountContext): Promise<ActionResult> {
  const account = context.account();
  if (account === undefined) return resultOf(refuse('AUTH_REQUIRED', 'this device has no account'));
  const retired = await endRetiredKeys(context);
  if (retired === 'offline' || !retired.ok) return orDisconnected(context, resultOf(retired));
  return orDisconnected(context, resultOf(await endKeys(context, account)));
}

/**
 * Treats a lost connection as success if the servers no longer know this device. Nodes may close the connection before they
 * answer the link that ends the device.
 */
export function orDisconnected({ session }: AccountContext, result: ActionResult): ActionResult {
  const isOffline = !result.ok && result.error.code === 'OFFLINE';
  return isOffline && session.view().isDeviceUnknown === true ? succeeded() : result;
}

/** Ends the keys from before the last renewal, which a backup of this device may have. */
export async function endRetiredKeys(context: AccountContext): Promise<Submitted> {
  const retired = await loadRetiredKeys(context.platform.store);
  return retired === undefined ? { ok: true, value: undefined } : endKeys(context, retired);
}

/** Ends keys with a link that they sign. No node or device accepts them afterwards. Succeeds if they have ended already. */
export async function endKeys(context: AccountContext, { keys, device }: Keys): Promise<Submitted> {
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
