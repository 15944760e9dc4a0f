// Shuts devices out of the account, with every id that they have had. A passkey or the paper key signs that.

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
import { idsLeftOpen } from '../../engine/account-devices.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { deviceRevocations, withFormerIds } from '../../identity/chains/ended-devices.ts';
import type { Id } from '../../view/entries.ts';
import { changeAccount, remaining } from './change-account.ts';

/** With `passkey`, the passkey that may be on the lost device is removed by the same signature. */
export async function shutOutDevices(
  engine: FeatureContext,
  devices: readonly Id[],
  passkey: Id | undefined,
  paperKey?: string,
): Promise<ActionResult> {
  const named = devices.map(fromHex).filter((id) => id !== undefined);
  if (named.length < devices.length) return failed('CHAIN_UNKNOWN');
  const lost = passkey === undefined ? undefined : fromHex(passkey);
  const changeOf = (state: UserState) => {
    const ids = allIdsOf(engine, state, devices);
    // If no id is left to shut out, the named ones are sent, so that the node says why: unknown, or shut out before.
    const change = { devices: ids.length > 0 ? ids : named, ...(lost && { passkeys: [lost] }) };
    return { change, signers: remaining(state, lost) };
  };
  const done = await changeAccount(engine, changeOf, paperKey);
  if (done.ok) await engine.followUpRemovals();
  return done;
}

/** Shuts out the keys that an earlier removal has left valid, and the devices that they have added since. */
export async function completeRemovals(
  engine: FeatureContext,
  paperKey?: string,
): Promise<ActionResult> {
  const open = idsLeftOpen(engine);
  return open.length === 0 ? succeeded() : shutOutDevices(engine, open, undefined, paperKey);
}

/**
 * The former ids of these devices, and the later ones: a device may renew its keys while the person reads the question.
 * Leaves out what was shut out before. If one link cannot name all, it names those that can still sign.
 */
export function allIdsOf(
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
