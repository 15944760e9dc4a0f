// Revokes devices of the account. A device gets a new id whenever it renews its keys, so all its ids are revoked. A
// passkey or the paper key signs the revocation.

import {
  type Bytes,
  equalBytes,
  fromHex,
  isDeviceActive,
  toHex,
  USER_DEVICES_MAX,
  type UserState,
} from '@rockpool/protocol';
import type { ActionResult } from '../../base/result.ts';
import { failed, succeeded } from '../../base/result.ts';
import { revokedButAcceptedIds } from '../../engine/account-devices.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { deviceRevocations, withFormerIds } from '../../identity/chains/ended-devices.ts';
import type { Id } from '../../view/entries.ts';
import { changeAccount, remainingPasskeyIds } from './change-account.ts';

/** If `passkey` is given, the same signature also removes that passkey, which may be on the lost device. */
export async function revokeDevices(
  engine: FeatureContext,
  devices: readonly Id[],
  passkey: Id | undefined,
  paperKey?: string,
): Promise<ActionResult> {
  const named = devices.map(fromHex).filter((id) => id !== undefined);
  if (named.length < devices.length) return failed('CHAIN_UNKNOWN');
  const lost = passkey === undefined ? undefined : fromHex(passkey);
  const changeOf = (state: UserState) => {
    const ids = idsToRevoke(engine, state, devices);
    // If no id remains to be revoked, the requested ids are sent anyway, so that the node says whether they are unknown
    // or already revoked.
    const change = { devices: ids.length > 0 ? ids : named, ...(lost && { passkeys: [lost] }) };
    return { change, signers: remainingPasskeyIds(state, lost) };
  };
  const done = await changeAccount(engine, changeOf, paperKey);
  if (done.ok) await engine.followUpRemovals();
  return done;
}

/** Revokes the keys that stayed valid after an earlier removal, and the devices that those keys have added since. */
export async function completeRemovals(
  engine: FeatureContext,
  paperKey?: string,
): Promise<ActionResult> {
  const open = revokedButAcceptedIds(engine);
  return open.length === 0 ? succeeded() : revokeDevices(engine, open, undefined, paperKey);
}

/**
 * Returns all ids of the given devices that are not revoked yet. This includes former ids, and also newer ones, because
 * a device may renew its keys while the person reads the confirmation dialog. If there are too many for one chain
 * entry, the ids whose keys are still valid are preferred.
 */
export function idsToRevoke(
  engine: FeatureContext,
  state: UserState,
  devices: readonly Id[],
): readonly Bytes[] {
  const chain = engine.chains.user(state.ref);
  const self = engine.account()?.device;
  if (chain === undefined) return [];
  const revocations = deviceRevocations(chain);
  const ids = new Set(devices.flatMap((id) => withFormerIds(revocations, id)));
  const isLater = (id: Bytes) =>
    !(self && equalBytes(id, self)) &&
    withFormerIds(revocations, toHex(id)).some((it) => devices.includes(it));
  const open = state.devices.filter(
    ({ id, ended }) => (ids.has(toHex(id)) || isLater(id)) && (ended?.by ?? 'device') === 'device',
  );
  const nowMs = engine.session.nowMs();
  return open
    .toReversed()
    .sort((a, b) => Number(isDeviceActive(b, nowMs)) - Number(isDeviceActive(a, nowMs)))
    .slice(0, USER_DEVICES_MAX)
    .map(({ id }) => id);
}
