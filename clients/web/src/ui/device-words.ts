import type { DeviceView, MemberDevice, MemberView } from '@rockpool/client-core';
import { t } from '../features/pools/members/texts.ts';
import { distinctName } from './distinct-name.ts';
import { nameInSentence } from './own-device-name.ts';

/** `Calm Otter (Laptop)`, or `your phone`. With `members`, people of the same name are told apart. */
export function deviceInWords(
  device: MemberDevice | undefined,
  members: readonly MemberView[] = [],
): string {
  if (device === undefined) return t('device.unknown');
  const name = nameInSentence(device.name ?? t('device.kind', { kind: device.kind }));
  if (device.isMine) return t('device.mine', { device: name });
  const member = members.find(({ userId }) => userId === device.person.userId);
  const person = member === undefined ? device.person.name : distinctName(member, members);
  return t('device.of', { name: person, device: name });
}

/** A person's devices are often in one network. A trouble that they share is explained once, below the last of them. */
export function troubleToExplain(device: DeviceView, devices: readonly DeviceView[]) {
  const last = devices.findLast(({ trouble }) => trouble?.code === device.trouble?.code);
  return last === device ? device.trouble : undefined;
}
