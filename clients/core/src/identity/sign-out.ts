// Signs this device out. Not a later part, because it must also work without a server.

import {
  encodeCbor,
  encodeEnvelope,
  findDevice,
  isDeviceActive,
  refuse,
  signInput,
} from '@rockpool/protocol';
import { succeeded } from '../base/result.ts';
import type { Core } from '../core.ts';
import type { ActionResult } from '../view/client.ts';
import type { Account } from './account.ts';
import { loadRetiredKeys } from './retired-keys.ts';
import { resultOf, type Submitted, submitUserLink } from './submit-link.ts';

type Keys = Pick<Account, 'keys' | 'device'>;

/** Only on the servers and for other devices; what is stored here stays. */
export async function signOut(core: Core): Promise<ActionResult> {
  const account = core.account();
  if (account === undefined) return resultOf(refuse('AUTH_REQUIRED', 'this device has no account'));
  const retired = await endRetiredKeys(core);
  if (retired === 'offline' || !retired.ok) return orDisconnected(core, resultOf(retired));
  return orDisconnected(core, resultOf(await endKeys(core, account)));
}

/** For a link that ends this device: nodes may close its connection before they answer. */
export function orDisconnected({ session }: Core, result: ActionResult): ActionResult {
  const isOffline = !result.ok && result.error.code === 'OFFLINE';
  return isOffline && session.view().isDeviceUnknown === true ? succeeded() : result;
}

/** Ends the keys from before the last renewal, which a backup of this device may have. */
export async function endRetiredKeys(core: Core): Promise<Submitted> {
  const retired = await loadRetiredKeys(core.platform.store);
  return retired === undefined ? { ok: true, value: undefined } : endKeys(core, retired);
}

/** Keys sign themselves out, and no node or device accepts them afterwards. Succeeds if they have ended already. */
export async function endKeys(core: Core, { keys, device }: Keys): Promise<Submitted> {
  const { platform, session } = core;
  const submitted = await submitUserLink(core, async (state) => {
    const entry = findDevice(state, device);
    if (entry === undefined || !isDeviceActive(entry, session.nowMs()))
      return refuse('CHAIN_USED', 'the keys have ended already');
    const { ref: user, seq, head: prev } = state;
    const place = { v: 1, user, seq: seq + 1, prev, time: session.nowMs() };
    const link = encodeCbor({ ...place, kind: 'user.change', devices: [device] });
    const sig = await platform.keys.sign(keys, signInput('stmt', link));
    const sigs = [{ by: 'device' as const, device, sig }];
    return { ok: true, value: encodeEnvelope({ v: 1, link, sigs }) };
  });
  const hasEnded = submitted !== 'offline' && !submitted.ok && submitted.code === 'CHAIN_USED';
  return hasEnded ? { ok: true, value: undefined } : submitted;
}
