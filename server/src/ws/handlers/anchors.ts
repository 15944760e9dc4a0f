// Handles the frames about always-on devices that any user may invite into a pool
// (docs/internals/protocol/own-devices.md). Such a device is checked at each use: since it announced itself, its owner
// may have stopped being an administrator, or have reached the limit of pools.

import { type Bytes, equalBytes, findDevice, type Ref, refuse } from '@rockpool/protocol';
import type { Outcome, Session } from '../session.ts';
import type { GatewayContext } from './gateway-context.ts';

interface Device {
  readonly user: Ref;
  readonly device: Bytes;
}

/**
 * Resolves with the device's keys if it is an administrator's always-on device (kind `anchor`) and is not temporary.
 * Otherwise resolves with undefined.
 */
async function anchorKeys({ commands, administration }: GatewayContext, { user, device }: Device) {
  const state = await commands.view.connectingUser(user);
  const entry = state && findDevice(state, device);
  const isAllowed = entry?.keys.kind === 'anchor' && (await administration.allows({ user, entry }));
  return isAllowed ? entry.keys : undefined;
}

async function isAtPoolLimit({ commands: { view } }: GatewayContext, user: Ref): Promise<boolean> {
  const { pools } = await view.accountSettings();
  return (await view.poolsOf(user)).length >= pools;
}

async function availableKeys(context: GatewayContext, device: Device) {
  return (await isAtPoolLimit(context, device.user)) ? undefined : anchorKeys(context, device);
}

export async function handleAnchorOffer(
  context: GatewayContext,
  session: Session,
): Promise<Outcome> {
  if ((await anchorKeys(context, session)) === undefined) {
    return refuse('AUTH_NOT_ADMIN', 'this is no always-on device of an administrator');
  }
  if (await isAtPoolLimit(context, session.user))
    return refuse('CHAIN_QUOTA', 'the user is in too many pools');
  if (!session.ended) context.hub.anchors.add(session);
  return { type: 'ok' };
}

export async function handleAnchor(context: GatewayContext): Promise<Outcome> {
  for (const { user, device } of context.hub.anchors.all()) {
    const keys = await availableKeys(context, { user, device });
    if (keys !== undefined) return { type: 'anchor', offer: { user, device, ecdh: keys.ecdh } };
  }
  return { type: 'anchor' };
}

export async function handleAnchorInvite(
  context: GatewayContext,
  session: Session,
  { to, body }: { readonly to: Bytes; readonly body: Bytes },
): Promise<Outcome> {
  const { anchors } = context.hub;
  const target = anchors.all().find(({ device }) => equalBytes(device, to));
  const isAvailable = target !== undefined && (await availableKeys(context, target)) !== undefined;
  return isAvailable && anchors.invite(session, target, body)
    ? { type: 'ok' }
    : refuse('SIGNAL_OFFLINE', 'this device does not offer itself');
}
