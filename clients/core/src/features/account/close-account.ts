// Closes an account for good: the account leaves all pools, and afterwards no key can sign for it.

import { isDeviceActive, NO_PAPER_KEY, toHex, type UserState } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { ActionResult } from '../../base/result.ts';
import { succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { succeedIfDeviceUnknown } from '../../identity/sign-out.ts';
import { readNamespaces } from '../../mailbox/pool-namespaces.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { BACKUP_SETTING } from '../../pool/rules/rules.ts';
import { failed } from '../pools/api.ts';
import { endMembership, isOnlyOwner } from '../pools/revoke-access.ts';
import { changeAccount, ownState } from './change-account.ts';

/** Changes nothing until the passkey has signed. Fails if the person is the only owner of a pool with other members. */
export async function closeAccount(
  engine: FeatureContext,
  paperKey?: string,
): Promise<ActionResult> {
  const account = engine.account();
  if (account === undefined) return failed('AUTH_REQUIRED');
  const userId = toHex(account.user[1]);
  const pools = () =>
    [...engine.openPools.values()].filter((openPool) => openPool.isMember && !openPool.isOwn);
  const isNeeded = () => pools().some((openPool) => isOnlyOwner(engine, openPool, userId));
  if (isNeeded()) return failed('POOL_ONLY_OWNER');
  let backedUp: OpenPool | undefined;
  const leaveAll = async (signedSeq: number): Promise<ActionResult> => {
    const refreshed = await engine.chains.refreshUser(account.user);
    if (refreshed === 'offline') return failed('OFFLINE');
    // If the account's chain grew during the prompt, no pool is left yet. The node will refuse the outdated entry, and
    // the person will be prompted again.
    if (ownState(engine)?.seq !== signedSeq) return succeeded();
    if (isNeeded()) return failed('POOL_ONLY_OWNER');
    for (const openPool of pools()) {
      const left = await endMembership(engine, openPool, userId);
      if (!left.ok) return left;
    }
    const own = engine.openPools.get(userId);
    if (own?.view().backup?.isOn) {
      backedUp = own;
      // The backup of "My devices" is deleted first, because a closed account has no access to the backup server.
      await switchBackup(own, 'off');
    }
    return succeeded();
  };
  const changeOf = ({ credentials, devices, recovery, seq }: UserState) => {
    const passkeys = credentials.map(({ id }) => id);
    const active = devices.filter((device) => isDeviceActive(device, engine.session.nowMs()));
    const change = { passkeys, devices: active.map(({ id }) => id) };
    return {
      change: recovery === undefined ? change : { ...change, recovery: NO_PAPER_KEY },
      signers: passkeys,
      onceSigned: () => leaveAll(seq),
    };
  };
  const result = succeedIfDeviceUnknown(engine, await changeAccount(engine, changeOf, paperKey));
  if (backedUp && !result.ok) await switchBackup(backedUp, 'on');
  return result;
}

async function switchBackup(openPool: OpenPool, value: 'on' | 'off'): Promise<void> {
  await openPool.writeSecond('setting', { v: 1, key: BACKUP_SETTING, value });
  const told = readNamespaces(openPool);
  await told.catch(
    logOf(openPool.deps.platform, 'account').warning('The backup was not switched.'),
  );
}
