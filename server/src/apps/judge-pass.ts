// Decides from this node's state whether a pass, the credential with which an app enters a pool, is valid.

import { findDevice, toHex } from '@rockpool/protocol';
import {
  type AppPass,
  type AppRefusal,
  appPassId,
  passCheck,
  refuseApp,
  validateAppPass,
} from '@rockpool/protocol/app';
import type { CommandContext } from '../commands/command-context.ts';

export type Directory = Pick<CommandContext, 'view' | 'realm' | 'verify' | 'nowMs'>;

/** [APP-6] Returns undefined for a valid pass. */
export async function judgePass(
  { view, realm, verify, nowMs }: Directory,
  pass: AppPass,
): Promise<AppRefusal | undefined> {
  const [pool, user, members, isSuspended, isEnded] = await Promise.all([
    view.pool(pass.pool),
    view.connectingUser(pass.user),
    view.poolMembers(pass.pool),
    view.isSuspended(pass.user),
    view.isPassEnded(pass.user, pass.device, appPassId(pass)),
  ]);
  // The signature is checked first, so that somebody without a signed pass cannot learn from the error code who is a
  // member.
  const device = user && findDevice(user, pass.device);
  const isSigned = device !== undefined && verify([passCheck(pass, device)]);
  if (pool === undefined || user === undefined || !isSigned)
    return refuseApp('APP_PASS_INVALID', 'its pool, device or signature is unknown');
  const valid = validateAppPass(pass, { realm, pool, user }, nowMs());
  if (!valid.ok) return valid;
  // After a restore, a client may have returned a lost removal that is not in the pool's chain yet. `members` already
  // omits the removed user.
  if (isSuspended || isEnded || !members?.has(toHex(pass.user[1])))
    return refuseApp('APP_PASS_ENDED', 'it was ended, or its account is suspended');
  return undefined;
}
