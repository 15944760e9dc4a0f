// Lists the devices and passkeys of this account from its verified chain.

import { isDeviceActive, toHex } from '@rockpool/protocol';
import { accountHistory } from '../identity/chains/account-history.ts';
import { deviceRevocations, withFormerIds } from '../identity/chains/ended-devices.ts';
import { isPaperKeyEnough, passkeysOf } from '../identity/chains/placeholder.ts';
import { newestState } from '../identity/chains/stored-chain.ts';
import type { Me, OwnDeviceView, PasskeyView } from '../view/account.ts';
import type { EngineContext, FeatureContext } from './context.ts';

/**
 * Lists this device first, and then the others, the newest first. Device ids that were revoked, or replaced by new
 * keys, are left out.
 */
export function accountDevices(engine: EngineContext): readonly OwnDeviceView[] {
  const account = engine.account();
  const chain = account && engine.chains.user(account.user);
  if (account === undefined || chain === undefined) return [];
  const nowMs = engine.session.nowMs();
  const self = toHex(account.device);
  const devices: OwnDeviceView[] = [];
  const { renewed, arrivedSeq, passkeyOfDevice, byPaperKey } = accountHistory(chain);
  const revocations = deviceRevocations(chain);
  for (const entry of newestState(chain).devices) {
    const deviceId = toHex(entry.id);
    const isThis = deviceId === self;
    const isExpired = !isThis && !isDeviceActive(entry, nowMs);
    if (!isThis && renewed.has(deviceId)) continue;
    // [PUSH-13] An expired device stays in the list, because it still gets push notifications until it is removed. A
    // borrowed computer gets none, so it is left out.
    if (isExpired && (revocations.ended.has(deviceId) || entry.capability !== 'full')) continue;
    const passkeyId = passkeyOfDevice.get(deviceId);
    const name = isThis ? engine.names.device : nameInAnyPool(engine, deviceId);
    const online = isThis || isOnlineAnywhere(engine, deviceId);
    const formerIds = [...renewed.keys()].filter(
      (id) => arrivedSeq.get(id) === arrivedSeq.get(deviceId),
    );
    const addedById = revocations.addedBy.get(withFormerIds(revocations, deviceId).at(-1) ?? '');
    devices.push({
      deviceId,
      ...(formerIds.length === 0 ? {} : { formerIds }),
      ...(name === undefined ? {} : { name }),
      ...(addedById === undefined ? {} : { addedById }),
      kind: entry.keys.kind,
      isThis,
      addedMs: chain.entries[arrivedSeq.get(deviceId) ?? entry.addedSeq]?.time ?? 0,
      expiryMs: entry.expiry,
      online,
      ...(isExpired ? { isExpired } : {}),
      ...(passkeyId === undefined ? {} : { passkeyId }),
      ...(entry.capability === 'temporary' ? { isTemporary: true } : {}),
      ...(byPaperKey.has(deviceId) ? { isByPaperKey: true } : {}),
    });
  }
  return devices.sort((a, b) => Number(b.isThis) - Number(a.isThis) || b.addedMs - a.addedMs);
}

/**
 * [USR-23] Returns the ids that devices treat as revoked but nodes still accept: the former ids of a revoked device,
 * and any device that those ids have added since.
 */
export function revokedButAcceptedIds(engine: FeatureContext): readonly string[] {
  const account = engine.account();
  const chain = account && engine.chains.user(account.user);
  if (chain === undefined) return [];
  const { ended } = deviceRevocations(chain);
  const active = newestState(chain).devices.filter((it) =>
    isDeviceActive(it, engine.session.nowMs()),
  );
  return active.map(({ id }) => toHex(id)).filter((id) => ended.has(id));
}

/** The newest passkey comes last. */
export function accountPasskeys(engine: EngineContext): readonly PasskeyView[] {
  const account = engine.account();
  const chain = account && engine.chains.user(account.user);
  if (chain === undefined) return [];
  const { passkeyAddedMs, byPaperKey } = accountHistory(chain);
  return passkeysOf(chain).map(({ id, rpId }) => {
    const passkeyId = toHex(id);
    const addedMs = passkeyAddedMs.get(passkeyId) ?? 0;
    return {
      passkeyId,
      rpId,
      addedMs,
      ...(byPaperKey.has(passkeyId) ? { isByPaperKey: true } : {}),
    };
  });
}

/** Any pool will do, because a device writes its name to all its pools. */
function nameInAnyPool(engine: EngineContext, deviceId: string): string | undefined {
  for (const openPool of engine.openPools.values()) {
    const name = openPool.deviceNames.of(deviceId);
    if (name !== undefined) return name;
  }
  for (const { summary } of engine.pools.values()) {
    const own = summary?.view.members.find(({ isMe }) => isMe)?.devices;
    const name = own?.find((it) => it.deviceId === deviceId)?.name;
    if (name !== undefined) return name;
  }
  return undefined;
}

export function accountPaperKey(
  engine: EngineContext,
): Pick<
  Me,
  | 'paperKeyMs'
  | 'paperKeyUsedMs'
  | 'paperKeyUsedBeforeMs'
  | 'isPaperKeyEnough'
  | 'passkeysMayBeLost'
> {
  const account = engine.account();
  const chain = account && engine.chains.user(account.user);
  if (account === undefined || chain === undefined) return {};
  const { recoverySeq } = newestState(chain);
  const { paperKeyUses, arrivedSeq, passkeysMayBeLost } = accountHistory(chain);
  const arrived = arrivedSeq.get(toHex(account.device)) ?? Infinity;
  const usesMs = paperKeyUses
    .filter((seq) => seq > arrived)
    .map((it) => chain.entries[it]?.time ?? 0);
  const [paperKeyUsedMs, paperKeyUsedBeforeMs] = usesMs.toReversed();
  return {
    ...(recoverySeq === undefined ? {} : { paperKeyMs: chain.entries[recoverySeq]?.time ?? 0 }),
    ...(isPaperKeyEnough(chain) ? { isPaperKeyEnough: true } : {}),
    ...(passkeysMayBeLost && passkeysOf(chain).length > 0 ? { passkeysMayBeLost } : {}),
    ...(paperKeyUsedMs === undefined ? {} : { paperKeyUsedMs }),
    ...(paperKeyUsedBeforeMs === undefined ? {} : { paperKeyUsedBeforeMs }),
  };
}

/** All pools are checked, because borrowed computers are not in the person's own pool. */
function isOnlineAnywhere(engine: EngineContext, deviceId: string): boolean {
  for (const pool of engine.pools.keys()) {
    if (engine.mesh.path(pool, deviceId).path !== 'offline') return true;
  }
  return false;
}
