// Builds the ClientView and reuses the parts that did not change.

import { accountId, friendlyName, isFriendlyName, toHex } from '@rockpool/protocol';
import type { Capabilities } from '../base/ports.ts';
import { reuseIfEqual, reuseIfSameFields } from '../base/reuse-if-equal.ts';
import { type Text, worded } from '../base/text/wording.ts';
import { type ArrivalSecret, arrivalView } from '../identity/arrival.ts';
import { isTemporaryDevice } from '../identity/temporary-device.ts';
import type { Me } from '../view/account.ts';
import type { ClientView, Stage } from '../view/client.ts';
import {
  accountDevices,
  accountPaperKey,
  accountPasskeys,
  revokedButAcceptedIds,
} from './account-devices.ts';
import type { EngineContext } from './context.ts';
import type { DevicePlugin } from './feature.ts';

export interface ViewInput {
  readonly engine: EngineContext;
  readonly plugins: readonly DevicePlugin[];
  readonly signInWarning: Text | undefined;
  readonly stage: Stage;
  readonly capabilities: Capabilities;
  readonly arrival: ArrivalSecret;
  readonly pairing: ClientView['linking'];
  readonly notices: ClientView['notices'];
  readonly signInEndedMs: number | undefined;
}

export const INITIAL_VIEW: ClientView = {
  stage: 'starting',
  capabilities: { usable: true, thisDevice: false, phone: false, securityKey: false },
  arrival: { kind: 'none' },
  server: { status: 'connecting', nodes: [], unclaimed: false },
  pools: [],
  notices: [],
};

/** Returns `before` itself if nothing changed. */
export function clientView(before: ClientView, input: ViewInput): ClientView {
  const { engine, stage, notices, signInEndedMs } = input;
  const me = reuseIfEqual(before.me, stage === 'signedIn' ? meView(input) : undefined);
  const openPools = stage === 'signedIn' ? [...engine.pools.values()] : [];
  let pools: ClientView['pools'] = openPools
    .filter((openPool) => openPool.isMember && !openPool.isOwn && !openPool.summary?.isUnopened)
    .map((openPool) => openPool.publishView());
  for (const plugin of stage === 'signedIn' ? input.plugins : [])
    pools = plugin.pools?.(pools) ?? pools;
  const ownPool = openPools.find((openPool) => openPool.isOwn)?.publishView();
  const samePools =
    pools.length === before.pools.length && pools.every((pool, i) => pool === before.pools[i]);
  const view: ClientView = {
    stage,
    capabilities: reuseIfEqual(before.capabilities, input.capabilities),
    arrival: reuseIfEqual(before.arrival, arrivalView(input.arrival)),
    server: reuseIfEqual(before.server, engine.session.view()),
    ...(me === undefined ? {} : { me }),
    ...(input.pairing === undefined ? {} : { linking: input.pairing }),
    pools: samePools ? before.pools : pools,
    ...(ownPool === undefined ? {} : { ownPool }),
    notices,
    ...(stage === 'signedOut' && signInEndedMs !== undefined ? { signInEndedMs } : {}),
  };
  return reuseIfSameFields(before, view);
}

function meView({ engine, plugins, signInWarning }: ViewInput): Me | undefined {
  const account = engine.account();
  if (account === undefined) return undefined;
  const userId = toHex(account.user[1]);
  const { name, hue } = engine.names.chosen ?? friendlyName(account.user[1]);
  const { hidesAddress, cannotConnect } = engine.paths;
  const listed = accountDevices(engine);
  const devices = listed.filter(({ isExpired }) => !isExpired);
  const expiredDevices = listed.filter(({ isExpired }) => isExpired);
  const me: Me = {
    userId,
    accountId: accountId(account.user),
    name,
    hue,
    ...(isFriendlyName(name) ? { hasInventedName: true } : {}),
    deviceId: toHex(account.device),
    hidesAddress,
    ...worded({ cannotConnect, signInWarning }),
    devices,
    ...(expiredDevices.length > 0 ? { expiredDevices } : {}),
    ...incompleteRemovalView(revokedButAcceptedIds(engine), devices),
    passkeys: accountPasskeys(engine),
    ...accountPaperKey(engine),
    ...(isTemporaryDevice(engine) ? { temporaryUntilMs: account.expiry } : {}),
  };
  for (const plugin of plugins) Object.assign(me, plugin.me?.(me));
  return me;
}

function incompleteRemovalView(
  open: readonly string[],
  devices: Me['devices'],
): Pick<Me, 'leftOpen' | 'isRemoved'> {
  const listed = devices.filter(({ deviceId }) => open.includes(deviceId));
  if (listed.some(({ isThis }) => isThis)) return { isRemoved: true };
  return open.length === 0 ? {} : { leftOpen: { deviceIds: listed.map((it) => it.deviceId) } };
}
