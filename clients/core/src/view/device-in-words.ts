// Names a member's device in a sentence, for example the device through which another device is connected.

import type { DeviceKind } from './account.ts';
import type { Id } from './entries.ts';
import type { MemberView } from './pool.ts';

export interface MemberDevice {
  readonly deviceId: Id;
  readonly kind: DeviceKind;
  /** The name is omitted while it is not known. */
  readonly name?: string;
  readonly person: { readonly userId: Id; readonly name: string };
  /** True if the device belongs to this user. */
  readonly isMine: boolean;
}

const KINDS: Readonly<Record<DeviceKind, string>> = {
  browser: 'browser',
  desktop: 'computer',
  phone: 'phone',
  anchor: 'always-on device',
};

export function findMemberDevice(
  members: readonly MemberView[],
  deviceId: Id | undefined,
): MemberDevice | undefined {
  if (deviceId === undefined) return undefined;
  for (const member of members) {
    const device = member.devices.find((it) => it.deviceId === deviceId);
    if (device === undefined) continue;
    const { kind, name } = device;
    const person = { userId: member.userId, name: member.name };
    return { deviceId, kind, ...(name === undefined ? {} : { name }), person, isMine: member.isMe };
  }
  return undefined;
}

/** Returns a text such as `Calm Otter (Laptop)` or `your phone`. A device is unknown for a moment after it was removed. */
export function deviceInWords(device: MemberDevice | undefined): string {
  if (device === undefined) return 'another device';
  const name = device.name ?? KINDS[device.kind];
  return device.isMine ? `your ${name}` : `${device.person.name} (${name})`;
}
