// Closes an account for good: it leaves all pools, and then nothing can sign for it any more.

import { isDeviceActive, NO_PAPER_KEY, toHex } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { ActionResult } from '../../base/result.ts';
import { failed } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { orDisconnected } from '../../identity/sign-out.ts';
import type { Room } from '../../pool/room.ts';
import { BACKUP_SETTING } from '../../pool/rules/rules.ts';
import { endMembership } from '../pools/take-back.ts';
import { changeAccount } from './change-account.ts';

/** Stops at a pool that this person may not leave, because others would have no owner. */
export async function closeAccount(engine: FeatureContext): Promise<ActionResult> {
  const account = engine.account();
  if (account === undefined) return failed('AUTH_REQUIRED');
  const userId = toHex(account.user[1]);
  for (const room of [...engine.rooms.values()]) {
    const left =
      room.isMember && !room.isOwn ? await endMembership(engine, room, userId) : undefined;
    if (left?.ok === false) return left;
  }
  const own = engine.rooms.get(userId);
  const backedUp = own?.view().backup?.isOn ? own : undefined;
  // A closed account gets no ticket with which it could delete its backup.
  if (backedUp) await switchBackup(backedUp, 'off');
  const closed = await changeAccount(engine, ({ credentials, devices, recovery }) => {
    const passkeys = credentials.map(({ id }) => id);
    const active = devices.filter((device) => isDeviceActive(device, engine.session.nowMs()));
    const change = { passkeys, devices: active.map(({ id }) => id) };
    return {
      change: recovery === undefined ? change : { ...change, recovery: NO_PAPER_KEY },
      signers: passkeys,
    };
  });
  const result = orDisconnected(engine, closed);
  if (backedUp && !result.ok) await switchBackup(backedUp, 'on');
  return result;
}

async function switchBackup(room: Room, value: 'on' | 'off'): Promise<void> {
  await room.writeSecond('setting', { v: 1, key: BACKUP_SETTING, value });
  const told = Promise.all([...room.parts.values()].map((part) => part.catchUp?.()));
  await told.catch(logOf(room.host.platform, 'account').warning('The backup was not switched.'));
}
