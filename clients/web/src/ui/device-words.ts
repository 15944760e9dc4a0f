// Formats the names of devices for display.

import {
  type DeviceView,
  type MemberDevice,
  type MemberView,
  nameKey,
  type OwnDeviceView,
} from '@rockpool/client-core';
import { AppWindow, type LucideIcon, Monitor, Server, Smartphone } from 'lucide-react';
import { shownName } from './distinct-name.ts';
import { t } from './texts.ts';

/**
 * Returns text such as `Calm Otter (Laptop)` or `your phone`. If `members` is given, people with the same name are
 * distinguished.
 */
export function deviceInWords(
  device: MemberDevice | undefined,
  members: readonly MemberView[] = [],
): string {
  if (device === undefined) return t('device.unknown');
  const name = nameInSentence(device.name ?? t('device.kind', { kind: device.kind }));
  if (device.isMine) return t('device.mine', { device: name });
  const member = members.find(({ userId }) => userId === device.person.userId);
  const person = member === undefined ? device.person.name : shownName(member);
  return t('device.of', { name: person, device: name });
}

/**
 * Returns the device's error only if no later device in the list has the same error. A person's devices are often in
 * one network, so a shared error is explained only once.
 */
export function errorToExplain(device: DeviceView, devices: readonly DeviceView[]) {
  const last = devices.findLast(({ error }) => error?.code === device.error?.code);
  return last === device ? device.error : undefined;
}

interface KindOfDevice {
  readonly name: string;
  readonly Icon: LucideIcon;
}

function kindOfDevice(kind: DeviceView['kind'], Icon: LucideIcon): KindOfDevice {
  return {
    Icon,
    get name() {
      return t(`kind.${kind}`);
    },
  };
}

export const DEVICE_KINDS: Readonly<Record<DeviceView['kind'], KindOfDevice>> = {
  browser: kindOfDevice('browser', AppWindow),
  desktop: kindOfDevice('desktop', Monitor),
  phone: kindOfDevice('phone', Smartphone),
  anchor: kindOfDevice('anchor', Server),
};

const ID_DIGITS = 4;
const SENTENCE_NAME_MAX = 60;

export function nameInSentence(name: string): string {
  const letters = [...name];
  return letters.length > SENTENCE_NAME_MAX
    ? `${letters.slice(0, SENTENCE_NAME_MAX).join('')}…`
    : name;
}

/**
 * Returns the device's name and, if another device has the same name, the last digits of its id as `idEnd`. `full`
 * joins both for use in a sentence, and shortens a long name.
 */
export function ownDeviceName(device: OwnDeviceView, devices: readonly OwnDeviceView[]) {
  const nameOf = ({ name, kind }: OwnDeviceView) => name ?? DEVICE_KINDS[kind].name;
  const name = nameOf(device);
  const isShared = devices.some(
    (it) => it.deviceId !== device.deviceId && nameKey(nameOf(it)) === nameKey(name),
  );
  const cut = nameInSentence(name);
  if (!isShared) return { name, full: cut };
  const idEnd = device.deviceId.slice(-ID_DIGITS).toUpperCase();
  return { name, idEnd, full: `${cut} (${idEnd})` };
}
