import { nameKey, type OwnDeviceView } from '@rockpool/client-core';
import { DEVICE_KINDS } from './device-kinds.ts';

const ID_DIGITS = 4;
const SENTENCE_NAME_MAX = 60;

export function nameInSentence(name: string): string {
  const letters = [...name];
  return letters.length > SENTENCE_NAME_MAX
    ? `${letters.slice(0, SENTENCE_NAME_MAX).join('')}…`
    : name;
}

/**
 * The name of a device, and `idEnd`, the last digits of its id, if another device has the same name. `full` joins both for
 * use in a sentence, with a long name shortened.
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
